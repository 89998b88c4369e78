name: CI

on:
  push:
    branches: [main]
  pull_request:
  # The weekly workflow and the release run these jobs too, with the slow tests and a fresh seed.
  workflow_call:
    inputs:
      all-tests: { type: boolean, default: false }

permissions:
  contents: read

jobs:
  # The gate, or the full run if all-tests is set.
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: ${{ inputs.all-tests && 180 || 60 }}
    # Images of Debian run as root, which .ci/run needs to install what is missing.
    # The tests of real servers make network namespaces, which a container may not by default.
    container: { image: "debian:12", options: --privileged }
    steps:
      # Before the checkout, which would otherwise download the files without their history. Go's race detector needs a C compiler.
      - name: Install git and gcc
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates gcc git libc6-dev
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v6
        with:
          go-version-file: driver/raft/go.mod
          cache-dependency-path: |
            balancer/go.sum
            driver/**/go.sum
      # The full run installs Kubernetes and PowerShell with it.
      - uses: mamba-org/setup-micromamba@v3
        if: ${{ inputs.all-tests }}
        with:
          init-shell: none
      # The checkout belongs to another user than root.
      - run: git config --global --add safe.directory '*'
      - run: ${{ inputs.all-tests && 'ETCDSIM_ALL_TESTS=1' || '' }} .ci/run

  # Holds the Raft core and the history checker against other people's code and data.
  conformance:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-go@v6
        with:
          go-version-file: driver/raft/go.mod
          cache-dependency-path: driver/raft/go.sum
      - run: npm ci
      - run: .ci/conformance
      - uses: actions/upload-artifact@v7
        if: ${{ failure() }}
        with:
          name: counterexamples
          path: counterexamples

  other-systems:
    strategy:
      fail-fast: false
      matrix:
        system: [macos-latest, windows-latest]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: node dist/main.js run hello
      - name: Compare the result with that of Linux
        run: node scripts/check-build.ts
