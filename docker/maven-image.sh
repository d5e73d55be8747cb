#!/usr/bin/env bash
# Usage: docker/maven-image.sh
# Builds the Maven image of docker/Dockerfile on a machine without access to a registry.
# Adds the JDK 25 in JAVA_HOME, Maven and ~/.m2/repository to the base image. Maven runs offline in the image, so run
# `mvn -DskipTests package` first. An image that was pulled from a registry is not replaced.
set -euo pipefail
[ $# -eq 0 ] || { sed -n '2,5s/^# //p' "$0" >&2; exit 2; }
tag=maven:3.10-eclipse-temurin-25 base=eclipse-temurin:25-jre repository=$HOME/.m2/repository
fail() { echo "docker/maven-image.sh: $*" >&2; exit 1; }

grep -Eqs '^JAVA_VERSION="25[."]' "${JAVA_HOME:-}/release" || fail 'set JAVA_HOME to a JDK 25'
maven=$(mvn --batch-mode --version | sed -n 's/^Maven home: //p') || fail 'no working mvn on the PATH'
made_of=$({
  cat "$0" "$JAVA_HOME/release"
  docker image inspect -f '{{.Id}}' $base
  find "$maven/" "$repository/" -name '*.jar' -o -name '*.pom' -o -name '*.exe' | sort
} | sha256sum | cut -c1-16)
if found=$(docker image inspect -f '{{len .RepoDigests}} {{index .Config.Labels "lynse.made-of"}}' $tag 2>/dev/null); then
  case $found in
    "0 $made_of") echo "$tag is up to date"; exit ;;
    0*) ;;
    *) echo "$tag was pulled from a registry and is not replaced"; exit ;;
  esac
fi

root=$(mktemp -d) container=$(docker create $base sh)
trap 'rm -rf "$root"; docker rm "$container" >/dev/null' EXIT
mkdir -p "$root"/{opt,root/.m2}
ln -s "$JAVA_HOME" "$root/opt/jdk"
ln -s "$maven" "$root/opt/maven"
ln -s "$repository" "$root/root/.m2/repository"
echo '<settings><offline>true</offline></settings>' >"$root/root/.m2/settings.xml"
# Lynse's own artifacts are excluded, so that they cannot hide a module that the build context lacks.
# Without _remote.repositories, Maven also accepts artifacts that came from a mirror.
(cd "$root" && find -L opt root -type f ! -path '*/repository/io/lynse/*' ! -name _remote.repositories ! -name src.zip ! -name '*.jmod' |
  tar --dereference --hard-dereference -c -T -) | docker cp - "$container:/"
docker commit -c "LABEL lynse.made-of=$made_of" -c 'ENV JAVA_HOME=/opt/jdk' -c 'ENV PATH=/opt/jdk/bin:/opt/maven/bin:/usr/bin:/bin' \
  "$container" $tag >/dev/null
echo "$tag was built from $JAVA_HOME and $maven"
