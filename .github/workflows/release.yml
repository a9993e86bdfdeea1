name: Release

# A run that is started by hand builds, tests and rehearses. It publishes nothing.
# CONTRIBUTING.md lists the secrets and the settings that a tag needs.
on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  scan:
    uses: ./.github/workflows/scan.yml

  # The Java runtime and the startup cache are made by the machine that they are for.
  build:
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - if: github.event_name == 'push'
        run: release/check-tag "$GITHUB_REF_NAME"
      # The last version becomes JAVA_HOME.
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: |
            17
            25
      - run: |
          sudo apt-get update
          sudo apt-get install -y asciidoctor debootstrap debian-archive-keyring systemd-container
      - run: release/build
      - name: A second build gives the same files
        run: |
          release/build target/again
          diff target/release/SHA256SUMS target/again/SHA256SUMS
      - run: sudo release/test
      - run: release/test-image
      - if: matrix.architecture == 'amd64'
        run: |
          export QUORATE_JAVA_HOME=$JAVA_HOME
          JAVA_HOME=$JAVA_HOME_17_X64 release/test-application
      - if: matrix.architecture == 'amd64' && github.event_name != 'push'
        run: sudo apt-get install -y docker-registry && sudo release/test-publish
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: release-${{ matrix.architecture }}
          path: target/release
          overwrite: true

  # Only this job has the secrets. It runs neither Maven nor anything that was built.
  publish:
    if: github.event_name == 'push'
    needs: [ci, scan, build]
    runs-on: ubuntu-24.04 # has buildah, skopeo, helm and gh
    timeout-minutes: 150 # release/publish waits twice for Maven Central, up to an hour each time
    environment: release
    concurrency: publish
    permissions:
      contents: write
      packages: write
      id-token: write # signs the attestations
      attestations: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333 # v8.0.2
        with:
          pattern: release-*
          path: target
      - name: Attest the files
        uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-path: target/release-*/quorate*
      - id: publish
        run: release/publish target/release-amd64 target/release-arm64
        env:
          GH_TOKEN: ${{ github.token }}
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}
          SIGNING_KEY: ${{ secrets.SIGNING_KEY }}
          SIGNING_PASSPHRASE: ${{ secrets.SIGNING_PASSPHRASE }}
      - name: Attest the image
        uses: actions/attest-build-provenance@4d101475d8b20a2381f78447822ac1eab6504dd8 # v4.2.2
        with:
          subject-name: ${{ steps.publish.outputs.image }}
          subject-digest: ${{ steps.publish.outputs.digest }}

  site:
    needs: publish
    uses: ./.github/workflows/site.yml
    permissions:
      contents: read
      pages: write
      id-token: write
