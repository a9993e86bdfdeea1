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
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends bzip2 ca-certificates mkdocs mkdocs-material python3-markdown-it
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
      - run: |
          micromamba create -y -q -p "$RUNNER_TEMP/node" --override-channels -c conda-forge nodejs=26
          echo "$RUNNER_TEMP/node/bin" >> "$GITHUB_PATH"
      - run: docs/site/make
      - uses: actions/upload-pages-artifact@fc324d3547104276b827a68afc52ff2a11cc49c9 # v5.0.0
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
        uses: actions/deploy-pages@cd2ce8fcbc39b97be8ca5fce6e763baed58fa128 # v5.0.0
