name: Site

# The site describes the last release. CONTRIBUTING.md lists the settings that it needs.
on:
  workflow_call: # by release.yml
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: site

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 15
    container: debian:bookworm
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates mkdocs mkdocs-material python3-markdown-it
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
      - run: |
          micromamba create -y -q -p "$RUNNER_TEMP/node" --override-channels -c conda-forge nodejs=26
          echo "$RUNNER_TEMP/node/bin" >> "$GITHUB_PATH"
      - run: docs/site/make
      - uses: actions/upload-pages-artifact@184611a949513b20f61dfa428290541c8711cfdf # v5.0.1
        with:
          path: target/site

  # Only this job may write, and it runs no code of the build.
  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      pages: write
      id-token: write # proves which workflow has built the site
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - id: pages
        uses: actions/deploy-pages@368f82528645a54fb793d4d04e342629a3f51346 # v5.0.1
