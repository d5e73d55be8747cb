#!/usr/bin/env bash
# Delivers log events to a real server with unmodified shippers. Requires the jars (mvn -DskipTests package), and
# rsyslogd with its Elasticsearch module. Exits with 75 if client.sh cannot install the Python shippers.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
python=$("$here/client.sh" shipper-requirements.txt lynse-shipper-check)
PATH=$PATH:/usr/sbin exec "$python" "$here/shipper_check.py"
