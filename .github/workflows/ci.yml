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
      # Before the checkout, which would otherwise download the files without their history. Node 26 needs libatomic, and
      # Go's race detector a C compiler.
      - name: Install git and gcc
        run: apt-get update && apt-get install -y --no-install-recommends ca-certificates gcc git libatomic1 libc6-dev
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: ${{ matrix.node }}
      - uses: actions/setup-go@v6
        with:
          go-version-file: driver/raft/go.mod
          cache-dependency-path: |
            balancer/go.sum
            driver/**/go.sum
      # The checkout belongs to another user than root.
      - run: git config --global --add safe.directory '*'
      # The image has no micromamba, so this keeps the Node of the matrix.
      - run: .ci/run

  # Holds the Raft core and the history checker against other people's code and data.
  conformance:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - uses: actions/setup-go@v6
        with:
          go-version-file: driver/raft/go.mod
          cache-dependency-path: driver/raft/go.sum
      - run: npm ci
      - name: Run the test scripts of etcd-io/raft
        run: |
          raft="$RUNNER_TEMP/raft"
          git clone --quiet https://github.com/etcd-io/raft "$raft"
          git -C "$raft" checkout --quiet cdfbeed
          npm run conformance -- "$raft"/testdata/*.txt "$raft"/quorum/testdata/*.txt "$raft"/confchange/testdata/*.txt
      - name: Judge Jepsen's histories, and compare with Porcupine's verdicts
        run: |
          porcupine="$RUNNER_TEMP/porcupine"
          histories="$RUNNER_TEMP/histories"
          git clone --quiet https://github.com/anishathalye/porcupine "$porcupine"
          git -C "$porcupine" checkout --quiet 55508eb
          cp -r "$porcupine/test_data/jepsen" "$histories"
          awk -F '[(), ]+' 'BEGIN { print "file,linearizable" } /^\tcheckJepsen\(t, / { printf "etcd_%03d.log,%s\n", $3, $4 }' \
            "$porcupine/porcupine_test.go" > "$histories/verdicts.csv"
          ETCDSIM_REFERENCE="$RUNNER_TEMP" npx vitest run test/checking/history/jepsen-log.test.ts
      - name: Compare the Raft core with the real library
        run: |
          go build -C driver/raft -o ../..
          node dist/main.js check --raft ./etcdsim-raft --seed 1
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
          node-version: 24
      - run: npm ci
      - run: node dist/main.js run hello
      - name: Compare the result with that of Linux
        run: node scripts/check-build.mjs
