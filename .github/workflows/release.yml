# Publishes a release from its tag. See docs/development/release.md.
name: Release

on:
  push:
    tags: ['v*']

permissions: {}

concurrency:
  group: release-${{ github.ref }}

env:
  TAG: ${{ github.ref_name }}
  IMAGE_PREFIX: ${{ vars.IMAGE_PREFIX }}

jobs:
  # This job restores no cache, so that no other workflow can affect the release.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    permissions:
      contents: read
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - name: Check the tag and the settings
        run: |
          tools/release/release.py "$TAG" check
          : "${IMAGE_PREFIX:?set this repository variable to the registry and the path of the images}"
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: .ci/site --no-browser
      - run: ./mvnw -Pfull -DskipTests package
      - run: tools/release/check.sh archive
      - name: Write the files and the notes
        run: |
          tools/release/release.py "$TAG" package target/release/files --image-prefix "$IMAGE_PREFIX"
          tools/release/release.py "$TAG" notes --base-url "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$TAG" >target/release/notes.md
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release
          compression-level: 0
          if-no-files-found: error
      - uses: actions/upload-artifact@v7
        with:
          name: jars
          path: |
            lynse-*/target/lynse-*-app.jar
            tools/bench/target/lynse-bench.jar
          compression-level: 0
          if-no-files-found: error

  # Each architecture has its own runner, because the Dockerfile starts the service to create its CDS archive.
  images:
    needs: build
    name: images for ${{ matrix.architecture }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    permissions:
      contents: read
    strategy:
      matrix:
        include:
          - {architecture: amd64, runner: ubuntu-24.04}
          - {architecture: arm64, runner: ubuntu-24.04-arm}
    env:
      ARCHITECTURE: ${{ matrix.architecture }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: jars
      - name: Build the images
        run: |
          for service in lynse-shard-service lynse-coordinator-service lynse-node; do
            docker build --file docker/Dockerfile --build-arg PREBUILT_JARS=1 --build-arg "SERVICE=$service" \
              --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" \
              --label "org.opencontainers.image.revision=$GITHUB_SHA" \
              --label "org.opencontainers.image.version=${TAG#v}" \
              --tag "$IMAGE_PREFIX/${service%-service}:${TAG#v}-$ARCHITECTURE" .
          done
      - name: Load and search the sample in a container
        run: |
          docker run --detach --name lynse --publish 127.0.0.1:3100:3100 "$IMAGE_PREFIX/lynse-node:${TAG#v}-$ARCHITECTURE"
          trap 'docker logs lynse' ERR
          curl --fail --silent --retry 90 --retry-delay 2 --retry-all-errors http://127.0.0.1:3100/readyz
          python3 docker/check_sample.py http://127.0.0.1:3100 load search
          # The JVM silently ignores a CDS archive that it cannot use.
          docker exec lynse grep -q /app/classes.jsa /proc/1/maps
      - name: Push the images
        env:
          REGISTRY_USERNAME: ${{ secrets.REGISTRY_USERNAME }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          docker login "${IMAGE_PREFIX%%/*}" --username "$REGISTRY_USERNAME" --password-stdin <<<"$REGISTRY_PASSWORD"
          for image in lynse-shard lynse-coordinator lynse-node; do
            docker push "$IMAGE_PREFIX/$image:${TAG#v}-$ARCHITECTURE"
          done

  # This is the only job that can write to the repository, and it runs none of the repository's code.
  publish:
    needs: images
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v8
        with:
          name: release
      - name: Give both architectures one tag
        env:
          REGISTRY_USERNAME: ${{ secrets.REGISTRY_USERNAME }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
        run: |
          docker login "${IMAGE_PREFIX%%/*}" --username "$REGISTRY_USERNAME" --password-stdin <<<"$REGISTRY_PASSWORD"
          for image in lynse-shard lynse-coordinator lynse-node; do
            name=$IMAGE_PREFIX/$image:${TAG#v}
            docker buildx imagetools create --tag "$name" "$name-amd64" "$name-arm64"
          done
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$TAG" files/* --repo "$GITHUB_REPOSITORY" --verify-tag --title "Lynse ${TAG#v}" --notes-file notes.md
