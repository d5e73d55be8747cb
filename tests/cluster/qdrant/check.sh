#!/usr/bin/env bash
# Usage: check.sh [--python-client] [PYTEST_OPTION...]
# Runs Qdrant's unmodified clients and their frameworks against one node, and then against three equal nodes.
# Requires the jars (mvn -DskipTests package), npm, and JDK 25 in JAVA_HOME. Exits with 75 if a client cannot be installed.
# With --python-client, runs only the short scenarios of qdrant-client against one node, without npm or Maven.
# To use running nodes instead, list them as URL,GRPC_PORT: QDRANT_NODES='http://127.0.0.1:6333,6334 ...'
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")"
cannot() { echo "skipped: cannot install $*" >&2; exit 75; }

if [ "${1:-}" = --python-client ]; then
  shift
  mkdir -p ../target
  grep -E '^(pytest|qdrant-client)==' requirements.txt >../target/qdrant-client.txt
  python=$(../python/client.sh ../target/qdrant-client.txt lynse-qdrant-client-check)
  exec "$python" -m pytest -k 'not three_nodes' test_qdrant_client.py test_request_fields.py \
    test_filters.py::test_conditions_that_depend_on_an_index "$@"
fi

js_client=@qdrant/js-client-rest@1.21.0
export QDRANT_CLIENTS=${XDG_CACHE_HOME:-$HOME/.cache}/lynse-qdrant-clients

if [ "$(cat "$QDRANT_CLIENTS/installed.txt" 2>/dev/null)" != "$js_client" ]; then
  rm -rf "$QDRANT_CLIENTS"
  mkdir -p "$QDRANT_CLIENTS"
  npm install --prefix "$QDRANT_CLIENTS" --loglevel=error --no-audit --no-fund --ignore-scripts --save-exact "$js_client" ||
    cannot "$js_client"
  echo "$js_client" >"$QDRANT_CLIENTS/installed.txt"
fi
../../../mvnw --quiet dependency:build-classpath -Dmdep.outputFile="$QDRANT_CLIENTS/classpath.txt" || cannot 'the Java clients'
python=$(../python/client.sh ../qdrant/requirements.txt lynse-qdrant-check)

exec "$python" -m pytest "$@"
