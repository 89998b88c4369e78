name: Release

# Publishes the package when a tag such as v0.2.0 is pushed.
on:
  push:
    tags: ["v*"]

permissions:
  contents: read
  # Lets npm verify this workflow, which needs no password. npm has to know it as a "trusted publisher", from the settings of the
  # package there. So the first version is published by hand.
  id-token: write

jobs:
  all-tests:
    uses: ./.github/workflows/ci.yml
    with: { all-tests: true }

  publish:
    needs: all-tests
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - run: .ci/publish "$GITHUB_REF_NAME" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" --provenance
