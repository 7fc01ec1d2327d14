# Publishes the version of a tag to npm, as the package's trusted publisher. CONTRIBUTING.md has the steps of a release.
name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

env:
  # The package's name on npm. CONTRIBUTING.md says what to do if npm refuses it.
  NPM_NAME: serfx

jobs:
  pack:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - name: Refuse a tag that is not the package's version
        run: |
          version=$(node -p 'require("./package.json").version')
          if [ "$GITHUB_REF_NAME" != "v$version" ]; then
            echo "::error::The tag is $GITHUB_REF_NAME, but package.json has the version $version."
            exit 1
          fi
      - run: npm ci
      # npm rejects provenance that comes from another repository than the one in package.json.
      - name: Write the repository's address into package.json
        run: npm pkg set repository.type=git "repository.url=git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
      - name: Write the name on npm into package.json
        run: npm pkg set "name=$NPM_NAME"
      - run: npm pack
      - uses: actions/upload-artifact@v7
        with:
          name: package
          path: '*.tgz'
          if-no-files-found: error

  test:
    needs: pack
    uses: ./.github/workflows/ci.yml

  # Only this job may publish, so it installs nothing and runs no code from the repository.
  publish:
    needs: [pack, test]
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      id-token: write
    steps:
      - name: Ask npm for its registry
        id: registry
        run: echo "url=$(npm config get registry)" >> "$GITHUB_OUTPUT"
      # Trusted publishing needs npm 11.5.1 or later, which comes with Node 26.
      - uses: actions/setup-node@v6
        with:
          node-version: 26
          registry-url: ${{ steps.registry.outputs.url }}
      - uses: actions/download-artifact@v8
        with:
          name: package
      - name: Publish with provenance
        run: npm publish ./*.tgz --provenance --access public --tag "$DIST_TAG"
        env:
          # A plain `npm install` must not get a prerelease, such as v2.0.0-rc.1.
          DIST_TAG: ${{ contains(github.ref_name, '-') && 'next' || 'latest' }}
