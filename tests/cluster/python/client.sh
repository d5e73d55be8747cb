#!/usr/bin/env bash
# Usage: client.sh [REQUIREMENTS VENV_NAME]
# Prints the path of a Python interpreter that has the requirements, by default LynseDB's client. The first run installs
# them from PyPI in a virtual environment outside the repository. If that fails, the script prints why and exits with 75.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
requirements=$here/${1:-requirements.txt}
venv=${LYNSE_CLIENT_VENV:-${XDG_CACHE_HOME:-$HOME/.cache}/${2:-lynse-client-check}}
cannot() { echo "skipped: the Python packages in $requirements: $*" >&2; exit 75; }

if ! cmp -s "$requirements" "$venv/installed.txt"; then
  command -v python3 >/dev/null || cannot 'python3 is not on the PATH'
  rm -rf "$venv"
  python3 -m venv "$venv" >&2 || cannot 'python3 cannot create a virtual environment'
  "$venv/bin/pip" install --quiet --disable-pip-version-check --retries 1 --timeout 20 -r "$requirements" >&2 || cannot 'installation from PyPI failed'
  cp "$requirements" "$venv/installed.txt"
fi
echo "$venv/bin/python"
