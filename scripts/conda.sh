#!/usr/bin/env bash
# Installs programs from conda-forge into a folder, unless they are there. It needs neither root nor conda.
# Usage: conda.sh FOLDER [--platform win-64] [--no-deps] NAME=VERSION...
# Several callers may run at once. Other arguments than the last time replace the folder.
set -euo pipefail

here=$(cd "$(dirname "$0")" && pwd)
folder=$(realpath -m "$1")
shift
mkdir -p "$(dirname "$folder")"
exec 9> "$folder.lock"
flock 9
[ "$(cat "$folder/.packages" 2> /dev/null)" != "$*" ] || exit 0

echo "Installing $*" >&2
installer=$here/../.venv/conda
"$here/venv.sh" "$installer" py-rattler==0.30.2
[ ! -d "$folder/conda-meta" ] || rm -rf "$folder"
"$installer/bin/python" "$here/conda_install.py" "$folder" "$@" >&2
echo "$*" > "$folder/.packages"
