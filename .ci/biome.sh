#!/usr/bin/env bash
# Lints the TypeScript of the current commit in a temporary folder. It uses the Biome that `make test` has installed.
#
# Biome does not scan a project below a folder named `.cache`, where CI keeps its checkout. There, it finds no circular
# imports and skips the rules for React.
set -euo pipefail
export PATH=$PWD/.venv/node/bin:$PWD/web-ui/node_modules/.bin:$PATH
copy=$(mktemp --directory)
trap 'rm -rf "$copy"' EXIT
for project in web-ui sdk/node; do
    git archive HEAD "$project" | tar --extract --directory "$copy"
    (cd "$copy/$project" && biome check --error-on-warnings .)
done
