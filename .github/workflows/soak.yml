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
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      # Installs SeaweedFS, Helm, and Java 11 for Cassandra.
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
      # The fuzzer continues with the corpus of the last night.
      - uses: actions/cache@55cc8345863c7cc4c66a329aec7e433d2d1c52a9 # v6.1.0
        with:
          path: target/fuzz/*/corpus
          key: corpus-${{ github.run_id }}
          restore-keys: corpus-
      - run: .ci/soak 120
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9 # v7.0.2
        with:
          name: reports
          path: |
            target/soak
            target/*.log
            tests/system/target/server-logs
            target/fuzz/*/findings
            tests/report/target/coverage
