# Checks the assertions of cluster.yaml whenever it changes. Copy this file to .github/workflows/ of a repository that has cluster.yaml, and
# etcdsim among its npm packages.
name: Cluster
on:
  push:
    paths: [cluster.yaml, package-lock.json]
  pull_request:
    paths: [cluster.yaml, package-lock.json]

permissions:
  contents: read

jobs:
  assertions:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - run: npx etcdsim run cluster.yaml --junit run.xml --report run.html
      - run: npx etcdsim drill cluster.yaml --failures "leader-dies,member-restarts" --junit drill.xml --report drill.html
        if: ${{ !cancelled() }}
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: assertions
          path: |
            *.xml
            *.html
