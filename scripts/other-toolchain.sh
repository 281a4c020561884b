#!/usr/bin/env bash
# Prints an installed toolchain with the same major and minor version as rust-toolchain.toml, if the pinned one is missing.
set -uo pipefail
pinned=$(sed -n 's/^channel = "\(.*\)"/\1/p' "$(dirname "$0")/../rust-toolchain.toml")
# In the repository, rustup could begin to download the pinned toolchain.
cd / || exit
installed=$(rustup toolchain list 2> /dev/null | cut -d ' ' -f 1)
grep -q "^$pinned-" <<< "$installed" && exit
for name in $installed; do
    if rustup run "$name" rustc --version 2> /dev/null | grep -q "^rustc ${pinned%.*}\.[0-9]* "; then
        echo "$name"
        exit
    fi
done
