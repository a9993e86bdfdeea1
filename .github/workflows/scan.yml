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
      - uses: actions/checkout@fbc6f3992d24b796d5a048ff273f7fcc4a7b6c09 # v5.1.0
        with:
          persist-credentials: false
      - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
        with:
          distribution: temurin
          java-version: 25
          cache: maven
      - uses: mamba-org/setup-micromamba@add3a49764cedee8ee24e82dfde87f5bc2914462 # v2.0.7
      - run: micromamba create -y -q -p "$RUNNER_TEMP/scanner" --override-channels -c conda-forge osv-scanner=2.2.2
      - run: .mvn/maven -B -ntp -Dquick -Prelease package
      - name: Scan the SBOM of each archive
        run: >
          "$RUNNER_TEMP/scanner/bin/osv-scanner" scan source --config .github/osv-scanner.toml
          --lockfile lab/commands/target/bom.json
          --lockfile integrations/kafka-connector/target/bom.json
          --lockfile integrations/migrate/cassandra-reader/target/bom.json
