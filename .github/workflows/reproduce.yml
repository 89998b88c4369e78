name: Reproduce

# Compares the simulator with all measurements that ship, runs a long check, and audits the bundled libraries.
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
          node-version: 24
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
          node-version: 24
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
          node-version: 24
      - run: npm ci
      - run: npm audit --json | node scripts/audit-bundled.mjs

  all-tests:
    uses: ./.github/workflows/ci.yml
    with: { all-tests: true }
