#!/usr/bin/env bash
# Puts the current commit into a folder that CI keeps between runs: checkout.sh FOLDER.
#
# cargo and make judge a file by its path and its time, so they build everything again in a new clone. Here, a file that
# has not changed keeps both. Of the files that git does not track, only the built console and its packages stay.
set -euo pipefail
kept=${1:?usage: checkout.sh FOLDER}
commit=$(git rev-parse HEAD)

# make notices neither a deleted source nor a changed recipe, and cargo never deletes the builds of former dependencies.
can_be_updated() {
    local before
    before=$(git --git-dir "$kept/.git" rev-parse HEAD) &&
        git diff --quiet --no-renames --diff-filter=D "$before" "$commit" &&
        git diff --quiet "$before" "$commit" -- Makefile '*.mk' '*Cargo.toml' '*Cargo.lock' rust-toolchain.toml
}

if [ -e "$kept" ] && [ ! -e "$kept/.git/kept-by-ci" ]; then
    echo "$kept is not a checkout of CI, and would be overwritten. Move it away." >&2
    exit 1
fi
if ! can_be_updated 2> /dev/null; then
    make --no-print-directory outdated
    rm -rf "$kept"
    git init --quiet --initial-branch main "$kept"
    touch "$kept/.git/kept-by-ci"
fi
git -C "$kept" fetch --quiet --update-shallow "$PWD" HEAD
git -C "$kept" checkout --quiet --force --detach "$commit"
git -C "$kept" clean --quiet -dffx --exclude /web-ui/dist --exclude /web-ui/node_modules
echo "Testing commit $commit in $kept"
