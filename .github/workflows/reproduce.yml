name: Reproduce

# Compares the simulator with all measurements that ship, runs a long check, and looks for known vulnerabilities in the bundled libraries
# and the Go modules.
on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  reproduce:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: .ci/reproduce
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: reproduce
          path: results/reproduce.html

  raft:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: node dist/main.js check --time 30m
      - uses: actions/upload-artifact@v7
        if: ${{ failure() }}
        with:
          name: counterexamples
          path: counterexamples

  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: npm ci
      - run: npm audit --json | node scripts/audit-bundled.ts

  govulncheck:
    strategy:
      fail-fast: false
      matrix:
        module: [balancer, driver, driver/raft, driver/server]
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
      # The newest patch of Go, since the standard library is scanned too.
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache-dependency-path: ${{ matrix.module }}/go.sum
      - run: go run golang.org/x/vuln/cmd/govulncheck@v1.11.0 -C ${{ matrix.module }} ./...

  all-tests:
    uses: ./.github/workflows/ci.yml
    with: { all-tests: true }
