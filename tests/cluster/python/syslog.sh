#!/usr/bin/env bash
# Usage: syslog.sh [senders] [equal-nodes] [coordinator]
# Delivers syslog messages to real servers with logger, rsyslog, syslog-ng and Python's SysLogHandler.
# Requires the jars (mvn -DskipTests package), openssl, and what syslog-daemons.sh requires.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
daemons=$("$here/syslog-daemons.sh")
SYSLOG_DAEMONS=$daemons exec python3 "$here/syslog_check.py" "$@"
