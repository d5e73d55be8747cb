#!/usr/bin/env bash
# Unpacks rsyslog and syslog-ng, and prints their directory. Requires Debian 12. The first run needs root.
set -euo pipefail
daemons=${XDG_CACHE_HOME:-$HOME/.cache}/lynse-syslog-daemons

# The daemons are unpacked instead of installed: their packages conflict, and would replace the system's logger.
libraries=(libcap2 libcurl4 libestr0 libfastjson4 libglib2.0-0 libivykis0 libjson-c5 liblognorm5 libnet1 libpcre3 libwrap0)
if [ ! -e "$daemons/unpacked" ] || ! dpkg -s "${libraries[@]}" >/dev/null 2>&1; then
  apt-get -qq update
  DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends --no-upgrade "${libraries[@]}"
  rm -rf "$daemons"
  mkdir -p "$daemons"
  (cd "$daemons" && apt-get -qq download rsyslog rsyslog-elasticsearch syslog-ng-core syslog-ng-mod-http syslog-ng-scl)
  for package in "$daemons"/*.deb; do dpkg --extract "$package" "$daemons"; done
  touch "$daemons/unpacked"
fi >&2
echo "$daemons"
