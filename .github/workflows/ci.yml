name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: Node 26
    # Pinned, because the host's AppArmor profiles also apply inside a privileged container.
    runs-on: ubuntu-24.04
    # The image has the agent that the specs run against, as Debian packages it.
    container:
      image: node:26-bookworm
      # The specs in spec/hosts make namespaces, which Docker forbids by default.
      options: --privileged
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - run: .ci/run
