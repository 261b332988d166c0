# Runs .ci/run on every change. On a version tag, it also attaches the packages to a release.
name: CI

on:
  push:
    branches: [main]
    tags: ["v[0-9]+.[0-9]+.[0-9]+"]
  pull_request:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    container: swift:6.3.1-bookworm
    timeout-minutes: 120
    env:
      # The container's user does not own the checkout.
      GIT_CONFIG_COUNT: "1"
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: "*"
    steps:
      - name: Install make, pip and the compressors that the tests call
        run: apt-get update && apt-get install -y --no-install-recommends make python3-pip zstd bzip2 xz-utils
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: .ci/run
      - if: github.ref_type == 'tag'
        run: make dist TAG="$GITHUB_REF_NAME"
      - if: github.ref_type == 'tag'
        uses: actions/upload-artifact@v4
        with:
          name: dist
          path: .build/dist
          include-hidden-files: true
          if-no-files-found: error

  # Only this job can write to the repository, and it runs none of its code.
  release:
    if: github.ref_type == 'tag'
    needs: check
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: dist
          path: dist
      - name: Attach the packages to a draft release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" dist/* --repo "$GITHUB_REPOSITORY" --draft --verify-tag --title "simrun ${GITHUB_REF_NAME#v}" --notes "See CHANGELOG.md."
