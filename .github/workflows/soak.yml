name: Soak

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  soak:
    runs-on: ubuntu-latest
    timeout-minutes: 330
    container:
      image: debian:bookworm
      # Tests mount file systems and create network namespaces. They also wait for processes to
      # end, so the container needs an init process that reaps them.
      options: --privileged --init
      # NioFileSystemTest needs its files on ext4 or XFS.
      volumes: [/tmp]
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates git
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@v2 # installs SeaweedFS, Helm, and Java 11 for Cassandra
      - uses: actions/cache@v4 # the fuzzer continues with the corpus of the last night
        with:
          path: target/fuzz/*/corpus
          key: corpus-${{ github.run_id }}
          restore-keys: corpus-
      - run: .ci/soak 120
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: reports
          path: |
            target/soak
            target/*.log
            tests/system/target/server-logs
            target/fuzz/*/findings
            tests/report/target/coverage
