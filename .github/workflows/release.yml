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
  publish:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with:
          node-version: 24
      - name: Compare the tag with the version in package.json
        run: test "$GITHUB_REF_NAME" = "v$(node -p "require('./package.json').version")"
      - run: npm cit
      - run: npm run lint && npm run types && npm run test:long
      # npm checks that the package names the repository that it was built from.
      - run: npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - run: npm publish --provenance --access public
