# A sweep in 8 shards, as a GitHub Actions matrix. Copy this file to .github/workflows/ of a repository that has scenario.yaml, and
# etcdsim among its npm packages.
name: Sweep
on: workflow_dispatch

permissions:
  contents: read

jobs:
  sweep:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        part: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - run: npx etcdsim sweep scenario.yaml --shard ${{ matrix.part }}/${{ strategy.job-total }} --out part
      - uses: actions/upload-artifact@v7
        with: { name: "part-${{ matrix.part }}", path: part }

  merge:
    needs: sweep
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with: { pattern: part-*, path: parts }
      - run: npx etcdsim merge parts --out results --report report.html
      - uses: actions/upload-artifact@v7
        with:
          name: results
          path: |
            results
            report.html
