#!/usr/bin/env bash
# Installs programs from PyPI into a virtual environment, unless they are there. Several callers may run at once.
# Usage: venv.sh FOLDER REQUIREMENT...
set -euo pipefail

folder=$1
shift
mkdir -p "$folder"
exec 9< "$folder"
flock 9
[ "$(cat "$folder/.requirements" 2> /dev/null)" != "$*" ] || exit 0

python3 -c 'import ensurepip' 2> /dev/null || "$(dirname "$0")/need.sh" python3-venv
[ -x "$folder/bin/pip" ] || python3 -m venv "$folder"
"$folder/bin/python" -m pip install --quiet --disable-pip-version-check --no-compile "$@" >&2
echo "$*" > "$folder/.requirements"
