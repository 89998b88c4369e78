name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24, 26]
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # Images of Debian run as root, which .ci/run needs to install what is missing.
    container: debian:12
    steps:
      # Before the checkout, which would otherwise download the files without their history. Node 26 needs libatomic.
      - name: Install git
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git libatomic1
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
      # The checkout belongs to another user than root.
      - run: git config --global --add safe.directory '*'
      # The image has no micromamba, so this keeps the Node of the matrix.
      - run: .ci/run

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
          node-version: 24
      - run: npm ci
      - run: node dist/main.js run hello
      - name: Compare the result with that of Linux
        run: node scripts/check-build.mjs
