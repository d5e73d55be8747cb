# Provides JDK 25 and Maven in a checkout. bin/lynse sources this file, and ./mvnw calls bin/lynse.
# An installed program is preferred. A missing one is downloaded into the user's cache, which needs no root.
# checksums.txt holds the checksums that Eclipse Adoptium and the Apache Maven project publish for these versions.
# LYNSE_DOWNLOAD_MIRROR is the URL of a directory with the same archives. See CONTRIBUTING.md.

jdk_version=25.0.3 jdk_build=9
maven_version=3.10.3

download() { # URL FILE
  if command -v curl >/dev/null; then
    curl --fail --location --silent --show-error --connect-timeout 20 --speed-limit 1 --speed-time 60 --output "$2" "$1"
  elif command -v wget >/dev/null; then
    wget -q -t 2 -T 60 -O "$2" "$1"
  elif command -v "${java_home:+$java_home/bin/}javac" >/dev/null; then
    "${java_home:+$java_home/bin/}java" "$home/.mvn/Download.java" "$1" "$2"
  else
    echo 'lynse: a download needs curl, wget or any JDK' >&2
    return 1
  fi
}

checksum() { # BITS FILE
  if command -v "sha$1sum" >/dev/null; then "sha$1sum"; else shasum -a "$1"; fi <"$2" | awk '{ print $1 }'
}

# The directory appears by one rename, so an interrupted or concurrent download never leaves half an installation.
install_archive() ( # TITLE URL DIRECTORY ADVICE: unpacks the archive as DIRECTORY in the cache
  archive=${2##*/} url=$2
  [ -z "${LYNSE_DOWNLOAD_MIRROR:-}" ] || url=${LYNSE_DOWNLOAD_MIRROR%/}/$archive
  public_url=$(printf '%s\n' "$url" | awk '{ sub("//.*@", "//"); print }')
  expected=$(awk -v name="$archive" '$2 == name { print $1 }' "$home/.mvn/checksums.txt")
  [ -n "$expected" ] || fail "$1 has no pinned download for this platform ($archive). $4"
  { mkdir -p "$tool_cache" && work=$(mktemp -d "$tool_cache/.download.XXXXXX"); } ||
    fail "cannot write to $tool_cache: set XDG_CACHE_HOME to a writable directory. $4"
  trap 'rm -rf "$work"' EXIT
  trap 'exit 1' HUP INT TERM

  echo "Downloading $1 from $public_url into $tool_cache ..."
  download "$url" "$work/$archive" || fail "cannot download $public_url
Check the network and HTTPS_PROXY, or set LYNSE_DOWNLOAD_MIRROR to the URL of a directory that contains $archive.
$4"
  actual=$(checksum $((${#expected} * 4)) "$work/$archive")
  [ "$actual" = "$expected" ] || fail "$public_url has the checksum $actual instead of $expected, so it was not installed.
A proxy or mirror may have changed the file. $4"
  { mkdir "$work/$3" && tar -xzof "$work/$archive" -C "$work/$3" --strip-components=1; } ||
    fail "cannot unpack $archive: check that tar and gzip are installed, and that $tool_cache has free space"
  mv "$work/$3" "$tool_cache/" 2>/dev/null || [ -d "$tool_cache/$3" ] || fail "cannot create $tool_cache/$3"
)

install_jdk() {
  case $system in
    Linux) os=linux ;;
    Darwin) os=mac ;;
    *) os=$system ;;
  esac
  [ ! -f /etc/alpine-release ] || os=alpine-linux
  cpu=$(uname -m)
  case $cpu in
    x86_64 | amd64) cpu=x64 ;;
    arm64) cpu=aarch64 ;;
  esac
  release=https://github.com/adoptium/temurin25-binaries/releases/download/jdk-$jdk_version%2B$jdk_build
  install_archive "Eclipse Temurin $jdk_version" "$release/OpenJDK25U-jdk_${cpu}_${os}_hotspot_${jdk_version}_$jdk_build.tar.gz" \
    "jdk-$jdk_version-$os-$cpu" "$jdk_advice" </dev/null >&2
}

require_jdk() { # sets java_home to a JDK 25 with a compiler
  if found=$(find_java javac); then java_home=$found && return; fi
  echo "lynse: $no_jdk" >&2
  install_jdk || exit 1
  java_home=$(find_java javac) || fail "the JDK in $tool_cache is incomplete: delete that directory, and run the command again"
}

has_suitable_maven() {
  command -v mvn >/dev/null && ! JAVA_HOME=$java_home mvn --version </dev/null 2>&1 | grep -Eq 'Apache Maven (2|3\.[0-9])\.'
}

require_maven() { # sets java_home, and maven to the command of Maven 3.10 or newer
  require_jdk
  if has_suitable_maven; then maven=mvn && return; fi
  maven=$tool_cache/maven-$maven_version/bin/mvn
  [ ! -x "$maven" ] || return 0
  repository=${MVNW_REPOURL:-https://repo.maven.apache.org/maven2}
  install_archive "Maven $maven_version" "$repository/org/apache/maven/apache-maven/$maven_version/apache-maven-$maven_version-bin.tar.gz" \
    "maven-$maven_version" 'You can also install Maven 3.10 or newer yourself.' </dev/null >&2 || exit 1
}
