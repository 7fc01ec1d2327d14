# Runs the demo and all tests on macOS and Windows. The release does not wait for this workflow.
name: macOS and Windows

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    steps:
      - uses: actions/checkout@v6
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - uses: actions/setup-go@v6
        with:
          go-version: '1.27'
          # The cache needs a go.mod, which this repository does not have.
          cache: false
      # setup-go has added Go's folder for programs to the PATH.
      - run: go install github.com/hashicorp/serf/cmd/serf@v0.11.0
      # Without Serf, the demo would simulate its agents, and the tests would skip specs.
      - run: serf version
      - run: npm ci
      - run: npm run demo
      - run: npm test
      - run: npm run test:rest
