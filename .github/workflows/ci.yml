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

# Together, these jobs run every step of .ci/run. Each fits a runner with two cores.
# The runner sets HOME to a directory of its own, but Java uses the home directory of root.
jobs:
  first:
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        part: [sources, build]
    # The script installs Debian 12's packages as root, and needs a newer Node.js than Debian has.
    # The init process reaps the servers that tests kill.
    container:
      image: node:26-bookworm
      options: --init --shm-size 2g
    env:
      PART: ${{ matrix.part }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      # Only the build downloads all libraries, so only it saves the cache.
      - if: matrix.part == 'build'
        uses: actions/cache@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('pom.xml', '*/pom.xml', '*/*/pom.xml') }}
          restore-keys: maven-
      - run: HOME=/root .ci/run "--part=$PART"
      # The archive includes the sources, because bin/lynse and Maven rebuild whatever is older than its sources.
      - if: matrix.part == 'build'
        run: >-
          tar --exclude=./.git --exclude='*-reports' --exclude=./tests/cluster/target/processes --exclude=./tools/release/target
          --exclude='*/target/unpacked' --format=posix -cf /tmp/build.tar .
      - if: matrix.part == 'build'
        uses: actions/upload-artifact@v7
        with:
          name: build
          path: /tmp/build.tar
          compression-level: 1
          retention-days: 1
      - if: failure()
        uses: ./.github/actions/keep-logs
        with:
          name: logs of ${{ matrix.part }}

  second:
    needs: first
    name: ${{ matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        part: [cluster, engine, modules, clients]
    container:
      image: node:26-bookworm
      options: --init --shm-size 2g
    env:
      PART: ${{ matrix.part }}
      # The runner shares its Docker daemon with the container. Docker 29 can refuse the older API of Debian's client.
      DOCKER_API_VERSION: '1.44'
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - uses: actions/cache/restore@v5
        with:
          path: /root/.m2/repository
          key: maven-${{ hashFiles('pom.xml', '*/pom.xml', '*/*/pom.xml') }}
          restore-keys: maven-
      - uses: actions/download-artifact@v8
        with:
          name: build
          path: /tmp
      - run: tar -xf /tmp/build.tar && rm /tmp/build.tar
      - run: HOME=/root .ci/run "--part=$PART"
      - if: failure()
        uses: ./.github/actions/keep-logs
        with:
          name: logs of ${{ matrix.part }}
