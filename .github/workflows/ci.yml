name: CI

on:
  push:
    branches: [main]
  pull_request:
  workflow_call: # by release.yml

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  build:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    container:
      image: debian:bookworm
      # Tests mount file systems and create network namespaces. They also wait for processes to
      # end, so the container needs an init process that reaps them.
      options: --privileged --init
      # NioFileSystemTest needs its files on ext4 or XFS.
      volumes: [/tmp]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl procps
      - uses: mamba-org/setup-micromamba@v2 # installs SeaweedFS and Helm
      - run: .ci/run
      - if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: reports
          path: |
            target/*.log
            */target/*-reports
            tests/*/target/*-reports
            tests/system/target/server-logs

  upgrade:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # with the commit of the last release
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: release/test-upgrade

  docker:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - run: docker/test.sh
