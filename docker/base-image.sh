#!/usr/bin/env bash
# Usage: docker/base-image.sh [TAG]
# Builds the base image of docker/Dockerfile (eclipse-temurin:25-jre) on a machine without access to a registry.
# Requires a local JDK 25 and busybox, but no network. The image also gets this machine's C library, CA certificates and wget.
# An image that was pulled from a registry is not replaced.
set -euo pipefail
if [ $# -gt 1 ] || [ "${1:-}" = -h ]; then sed -n '2,5s/^# //p' "$0" >&2; exit 2; fi
tag=${1:-eclipse-temurin:25-jre}
fail() { echo "docker/base-image.sh: $*" >&2; exit 1; }

find_jdk() {
  local home
  for home in "${JAVA_HOME:-}" /usr/lib/jvm/* "$(dirname "$(dirname "$(readlink -f "$(command -v java || true)")")")"; do
    if [ -x "$home/bin/jlink" ] && grep -Eqs '^JAVA_VERSION="25[."]' "$home/release"; then echo "$home"; return; fi
  done
  fail 'no JDK 25 in JAVA_HOME, in /usr/lib/jvm or on the PATH'
}

jdk=$(find_jdk)
busybox=$(command -v busybox) || fail 'no busybox on the PATH: apt-get install busybox'
wget=$(command -v wget || true) # optional: the wget of BusyBox works without TLS, but cannot connect to Java 25 with it
made_of=$(cat "$0" "$jdk/release" "$busybox" ${wget:+"$wget"} | sha256sum | cut -c1-16)
if found=$(docker image inspect -f '{{len .RepoDigests}} {{index .Config.Labels "lynse.made-of"}}' "$tag" 2>/dev/null); then
  case $found in
    "0 $made_of") echo "$tag is up to date"; exit ;;
    0*) ;;
    *) echo "$tag was pulled from a registry and is not replaced"; exit ;;
  esac
fi

root=$(mktemp -d); trap 'rm -rf "$root"' EXIT
chmod 755 "$root"
mkdir -p "$root"/{bin,etc/ssl/certs,opt/java,root,usr/bin,var/tmp}
mkdir -m 1777 "$root/tmp"

# Includes the modules of Temurin's runtime that a service may need. The CDS archives that docker/Dockerfile creates
# extend the base archive that is generated here.
"$jdk/bin/jlink" --output "$root/opt/java/openjdk" --strip-java-debug-attributes --no-header-files --no-man-pages --compress zip-2 --generate-cds-archive \
  --add-modules java.se,jdk.charsets,jdk.crypto.ec,jdk.httpserver,jdk.incubator.vector,jdk.jcmd,jdk.jfr,jdk.localedata,jdk.management,jdk.management.agent,jdk.management.jfr,jdk.naming.dns,jdk.net,jdk.unsupported,jdk.zipfs >&2

cp "$busybox" "$root/bin/busybox"
for applet in $("$busybox" --list); do
  [ "$applet" = busybox ] || ln -s busybox "$root/bin/$applet"
done

# Libraries keep their paths, so that the dynamic loader finds them. Some native parts of Java libraries link against
# libraries that are now empty stubs for libc, so those are copied too.
copy() { # copy FILE...: copies each file to the same path in the image, following symbolic links
  local file
  for file; do
    [ ! -e "$file" ] || install -D "$file" "$root$file"
  done
}
runtime=$root/opt/java/openjdk
mapfile -t needed < <(ldd "$busybox" ${wget:+"$wget"} "$runtime/bin/java" "$runtime"/lib/server/libjvm.so "$runtime"/lib/lib{net,nio,zip}.so | grep -o '/[^ ]*\.so[^ ]* (' | tr -d ' (' | grep -v "^$root" | sort -u)
libraries=$(dirname "$(printf '%s\n' "${needed[@]}" | grep '/libc\.so')")
copy "${needed[@]}" "$libraries"/lib{dl,gcc_s,m,nss_dns,nss_files,pthread,resolv,rt,stdc++}.so.[0-9]
copy /etc/ssl/certs/ca-certificates.crt
[ -z "$wget" ] || install "$wget" "$root/usr/bin/wget"

echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
echo 'root:x:0:0:root:/root:/bin/sh' >"$root/etc/passwd"
echo 'root:x:0:' >"$root/etc/group"
tar -C "$root" --owner=0 --group=0 --numeric-owner -c . | docker import -c "LABEL lynse.made-of=$made_of" -c 'ENV JAVA_HOME=/opt/java/openjdk' -c 'ENV LANG=C.UTF-8' \
  -c 'ENV PATH=/opt/java/openjdk/bin:/usr/local/bin:/usr/bin:/bin' - "$tag" >/dev/null
echo "$tag was built from $jdk"
