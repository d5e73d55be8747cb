#!/usr/bin/env bash
# Usage: check.sh [--equal-nodes]
# Runs LynseDB's Python client against real server processes. Requires the jars (mvn -DskipTests package).
# Exits with 75 if client.sh cannot install the client.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
python=$("$here/client.sh")
exec "$python" "$here/client_check.py" "$@"
