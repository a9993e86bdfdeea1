site_name: Quorate
site_description: A leaderless database with tunable consistency that speaks CQL
docs_dir: ../../target/site-source
site_dir: ../../target/site
hooks: [hooks.py]
extra_css: [site.css]
extra: {generator: false}
theme:
  name: material
  font: false # fonts would be loaded from the network
  icon: {logo: material/circle-double}
  features: [navigation.tabs, navigation.sections, navigation.top, search.highlight]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Switch to dark colours}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Switch to light colours}
markdown_extensions:
  - toc:
      permalink: true
      # The anchors of GitHub, so that one link works in both places.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
nav:
  - Home: README.md
  - User guide: [] # hooks.py fills this from docs/guide/README.md
  - Playground: docs/playground/recorded.html
  - CQL:
      - docs/cql.md
      - docs/cql/schema.md
      - docs/cql/writes.md
      - docs/cql/select.md
      - docs/cql/types.md
      - docs/cql/collections.md
      - docs/cql/ttl.md
      - docs/cql/functions.md
      - docs/cql/roles.md
      - docs/cql/system-tables.md
      - docs/cql/compatibility.md
  - Reference:
      - docs/limits.md
      - docs/known-limits.md
      - docs/promises.md
      - docs/performance.md
      - docs/costs.md
      - docs/compaction.md
      - docs/clocks.md
      - docs/failures.md
      - CHANGELOG.md
      - SECURITY.md
  - For contributors:
      - ARCHITECTURE.md
      - CONTRIBUTING.md
      - docs/simulation.md
      - docs/sstable-format.md
      - docs/commit-log-format.md
      - docs/snapshot-format.md
  - Internals:
      - Contents: docs/internals/README.md
      - docs/internals/requests.md
      - docs/internals/paxos.md
      - docs/internals/transactions.md
      - docs/internals/repair.md
      - docs/internals/change-feed.md
      - docs/internals/metadata.md
      - docs/internals/connections.md
      - docs/internals/ownership.md
      - docs/internals/storage.md
      - docs/internals/backups.md
      - docs/internals/restore.md
      - docs/internals/irreversible-steps.md
      - docs/internals/migration.md
      - docs/internals/monitoring.md
      - docs/internals/background-work.md
      - docs/internals/load.md
