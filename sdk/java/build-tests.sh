#!/bin/bash
# Compiles the tests and the sample against the package. FOLDER is emptied first.
# Usage: build-tests.sh JAR JUNIT_CLASS_PATH FOLDER
set -euo pipefail

jar=$1 junit=$2 folder=$3
here=$(cd "$(dirname "$0")" && pwd)
rm -rf "$folder"
mkdir -p "$folder"

mapfile -t sources < <(find "$here" -name '*.java' -not -path "$here/src/main/*")
javac -d "$folder" -cp "$jar:$junit" --release 11 -encoding UTF-8 -Xlint:all,-path -Werror -XDstringConcat=inline \
    "${sources[@]}"
