#!/bin/bash
# Builds the test program against the package in PACKAGES. FOLDER is emptied first.
# Usage: build-tests.sh PACKAGES FOLDER [ARGUMENT OF dotnet build]...
set -euo pipefail

packages=$1 folder=$2
shift 2
here=$(cd "$(dirname "$0")" && pwd)
rm -rf "$folder"
mkdir -p "$folder"

"$here/dotnet.sh" build "$here/tests" --verbosity quiet -maxcpucount:1 --source "$packages" \
    --artifacts-path "$folder/artifacts" --output "$folder" "-property:RestorePackagesPath=$folder/installed" "$@"
