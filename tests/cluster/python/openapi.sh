#!/usr/bin/env bash
# Usage: openapi.sh [node|coordinator [SCHEMATHESIS_OPTION...]]
# Sends requests generated from /openapi.json to real servers. Requires the jars (mvn -DskipTests package).
# Exits with 75 if client.sh cannot install Schemathesis.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
python=$("$here/client.sh" openapi-requirements.txt lynse-openapi-check)
exec "$python" "$here/openapi_check.py" "$@"
