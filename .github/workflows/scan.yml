name: Scan

# Looks up the libraries of a release in the database of published vulnerabilities (osv.dev).
on:
  schedule:
    - cron: "41 4 * * 1" # vulnerabilities are also published while the code does not change
  pull_request:
    paths: ["**/pom.xml", .github/workflows/scan.yml, .github/osv-scanner.toml]
  workflow_call: # by release.yml
  workflow_dispatch:

permissions:
  contents: read

jobs:
  sbom:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-java@d1374f8ac74474200d16ef8ecee22c7ae7a51880 # v6.3.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
      - run: micromamba create -y -q -p "$RUNNER_TEMP/scanner" --override-channels -c conda-forge osv-scanner=2.2.2
      - run: .mvn/maven -B -ntp -Dquick -Prelease package
      - name: Scan the SBOM of each archive
        run: >
          "$RUNNER_TEMP/scanner/bin/osv-scanner" scan source --config .github/osv-scanner.toml
          --lockfile lab/commands/target/bom.json
          --lockfile integrations/kafka-connector/target/bom.json
          --lockfile integrations/migrate/cassandra-reader/target/bom.json
