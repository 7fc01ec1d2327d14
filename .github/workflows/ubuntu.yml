# Runs the demo and all tests on real Ubuntu, which is otherwise only simulated. The image changes with each LTS
# version, so a release does not wait for this workflow.
name: Ubuntu

on:
  schedule:
    - cron: '37 4 * * 4'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  test:
    # Pinned, because the host's AppArmor profiles also apply inside a privileged container.
    runs-on: ubuntu-24.04
    container:
      image: ubuntu:latest
      # The specs in spec/hosts make namespaces, which Docker forbids by default.
      options: --privileged
    timeout-minutes: 45
    steps:
      # This comes first, because without git the checkout is no repository.
      - run: apt-get update && apt-get install -y --no-install-recommends git procps ca-certificates libatomic1
        env:
          DEBIAN_FRONTEND: noninteractive
      - uses: actions/checkout@v6
      # The distribution's own Node may be too old. Node's build needs libatomic1.
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: npm ci && npm run demo
      - run: npm ci && npm test
      - run: npm run test:rest
      # Without the other programs, the demo would simulate its agents, and the tests would skip specs.
      - name: Check that only Chromium is missing
        run: |
          missing=$(scripts/setup --missing)
          echo "missing: $missing"
          [ -z "${missing#chromium}" ]
      - name: Check that snapd was not installed
        if: ${{ !cancelled() }}
        run: if dpkg --status snapd; then exit 1; fi
