name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  run:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The script installs Debian 12's packages as root, and needs a newer Node.js than Debian has.
    # The init process reaps the servers that tests kill.
    container:
      image: node:22-bookworm
      options: --init --shm-size 2g
    env:
      # The runner shares its Docker daemon with the container. Docker 29 can refuse the older API of Debian's client.
      DOCKER_API_VERSION: '1.44'
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('pom.xml', '*/pom.xml', '*/*/pom.xml') }}
          restore-keys: maven-
      # The runner sets HOME to a directory of its own, but Java uses the home directory of root.
      - run: HOME=/root .ci/run
      - if: failure()
        uses: ./.github/actions/keep-logs
        with:
          name: logs
