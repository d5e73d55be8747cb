#!/usr/bin/env bash
# Prints the path of a Python interpreter that has LynseDB's client. The first run installs the client from PyPI in a
# virtual environment outside the repository. If that fails, the script prints the reason and exits with 75.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
venv=${LYNSE_CLIENT_VENV:-${XDG_CACHE_HOME:-$HOME/.cache}/lynse-client-check}
cannot() { echo "skipped: LynseDB's Python client: $*" >&2; exit 75; }

if ! cmp -s "$here/requirements.txt" "$venv/installed.txt"; then
  command -v python3 >/dev/null || cannot 'python3 is not on the PATH'
  rm -rf "$venv"
  python3 -m venv "$venv" >&2 || cannot 'python3 cannot create a virtual environment'
  "$venv/bin/pip" install --quiet --disable-pip-version-check --retries 1 --timeout 20 -r "$here/requirements.txt" >&2 || cannot 'installation from PyPI failed'
  cp "$here/requirements.txt" "$venv/installed.txt"
fi
echo "$venv/bin/python"
