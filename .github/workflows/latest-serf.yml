# Finds out whether a new release of Serf changes anything for serfx. The other workflows use Debian's version.
name: Latest Serf

on:
  schedule:
    - cron: '43 4 * * 2'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  try-serf:
    # Pinned, because the host's AppArmor profiles also apply inside a privileged container.
    runs-on: ubuntu-24.04
    container:
      image: node:26-bookworm
      # The specs in spec/hosts make namespaces, which Docker forbids by default.
      options: --privileged
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          # A new Serf may need the newest Go.
          go-version: stable
          # The cache needs a go.mod, which this repository does not have.
          cache: false
      - run: npm ci
      - run: npm run try-serf
