name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container:
      image: node:26-bookworm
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
      - run: .ci/site --no-browser
      - run: HOME=/root ./mvnw -Pfull,warnings -DskipTests package
      # The archive includes the sources, because bin/lynse and Maven rebuild whatever is older than its sources.
      - run: tar --exclude=./.git --format=posix -cf /tmp/build.tar .
      - uses: actions/upload-artifact@v7
        with:
          name: build
          path: /tmp/build.tar
          compression-level: 1
          retention-days: 1

  debian:
    needs: build
    name: ${{ matrix.areas }}
    runs-on: ubuntu-24.04
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        areas:
          - simulation crashes
          - seeds
          - e2e
          - python-client documents qdrant shippers openapi large-bodies
          - released-clients
          - keycloak
          - long large-demo remote-month
          - capacity
          - linearizability alerts
          - faults restores
          - release upgrade
          - soak
          - overload
          - coverage
    # The container is that of ci.yml. Fault injection also needs network namespaces, mounts and loop devices.
    container:
      image: node:26-bookworm
      options: --init --privileged --volume /dev:/dev
    env:
      AREAS: ${{ matrix.areas }}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # The areas upgrade and released-clients take earlier releases from the history.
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
      # The libraries that inject faults are in C23, which Debian 12's compiler does not support.
      - run: micromamba create --quiet --yes --prefix /opt/gcc --channel conda-forge gcc=16 && ln -s /opt/gcc/bin/gcc /usr/local/bin/cc
      - if: contains(matrix.areas, 'large-demo')
        id: embeddings
        uses: actions/cache@v5
        with:
          path: /root/embeddings
          key: embeddings-${{ hashFiles('samples/debian-packages/*.py', 'samples/debian-packages/requirements.txt') }}
      - if: contains(matrix.areas, 'large-demo') && steps.embeddings.outputs.cache-hit != 'true'
        name: Build the embedding set
        run: |
          python3 -m venv /tmp/embedding-venv
          /tmp/embedding-venv/bin/pip install --quiet -r samples/debian-packages/requirements.txt
          /tmp/embedding-venv/bin/python samples/debian-packages/build_full_set.py /root/embeddings
      - name: .ci/full
        shell: bash
        env:
          EMBEDDING_SET: ${{ contains(matrix.areas, 'large-demo') && '/root/embeddings' || '' }}
        run: |
          read -ra areas <<<"$AREAS"
          HOME=/root .ci/full --prebuilt "${areas[@]}"
      - if: ${{ !cancelled() && matrix.areas == 'coverage' }}
        uses: actions/upload-artifact@v7
        with:
          name: coverage
          path: target/coverage
          if-no-files-found: error
      - if: failure()
        uses: ./.github/actions/keep-logs
        with:
          name: logs of ${{ matrix.areas }}

  # These areas connect to containers or create control groups, so they run on the runner itself, which has Docker and kind.
  docker:
    name: ${{ matrix.area }}
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        area: [containers, spring, kubernetes, small-machines]
    env:
      AREA: ${{ matrix.area }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: ./.github/actions/setup
      - name: .ci/full
        run: sudo --set-home env CI=true "JAVA_HOME=$JAVA_HOME" "PATH=$PATH" .ci/full "$AREA"
      - if: failure()
        uses: ./.github/actions/keep-logs
        with:
          name: logs of ${{ matrix.area }}

  # The README's first command, on the systems that no other job uses. bin/lynse downloads the JDK if the runner lacks it.
  demo:
    name: demo on ${{ matrix.runner }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-15, ubuntu-24.04-arm]
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: bin/lynse demo
        shell: bash # adds pipefail
        run: |
          bin/lynse demo --once | tee "$RUNNER_TEMP/demo.txt"
          tail -n 1 "$RUNNER_TEMP/demo.txt" | jq --exit-status '.recall_at_10 == 1'
