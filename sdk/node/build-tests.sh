#!/bin/bash
# Unpacks the package, and copies the tests and the sample into it. FOLDER is emptied first.
# Usage: build-tests.sh PACKAGE FOLDER
set -euo pipefail

package=$1 folder=$2
here=$(cd "$(dirname "$0")" && pwd)
rm -rf "$folder"
mkdir -p "$folder"

tar --extract --strip-components 1 --directory "$folder" --file "$package"
cp -r "$here/test" "$here/sample" "$folder"
