version: 2
updates:
  # The Dockerfile has no entry: its tags follow every update of Java 25 and Maven 3.10, and Dependabot does not read ARG.
  - package-ecosystem: docker-compose
    directories: [/, /docker/grafana]
    schedule: {interval: weekly}
    ignore:
      - dependency-name: lynse-* # built locally

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/*]
    schedule: {interval: weekly}
    groups:
      actions:
        patterns: ['*']

  - package-ecosystem: maven
    directories: [/, /samples/spring-boot]
    schedule: {interval: weekly}
    groups:
      patches:
        update-types: [patch]

  - package-ecosystem: pip
    directory: /tools/site
    schedule: {interval: weekly}
    groups:
      site:
        patterns: ['*']
