version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /tests/applications]
    schedule:
      interval: weekly
    groups:
      minor:
        update-types: [minor, patch]
    ignore:
      # Lucene 10 has other stemmers; see pom.xml.
      - dependency-name: org.apache.lucene:lucene-analysis-common
        versions: ["[10,)"]
      # It has to run on the old versions of Maven that it refuses.
      - dependency-name: org.apache.maven.plugins:maven-enforcer-plugin
  - package-ecosystem: npm
    directories: [/.ci/eslint, /tests/applications/express-cassandra]
    schedule:
      interval: monthly
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
  - package-ecosystem: docker
    directory: /docker
    schedule:
      interval: weekly
  - package-ecosystem: docker-compose
    directory: /
    schedule:
      interval: weekly
