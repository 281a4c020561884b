#!/usr/bin/env bash
# Builds the binary that goes into every package, and prints its path.
#
# Zig links it against an old glibc, so that it does not need the glibc of this machine. GLIBC=2.28 selects another one.
set -euo pipefail
cd "$(dirname "$0")/.."

# The oldest version that Rust's standard library supports.
glibc=${GLIBC:-2.17}
triple=$(uname -m)-unknown-linux-gnu
tools=$PWD/.venv/zig

scripts/venv.sh "$tools" cargo-zigbuild==0.25.1 ziglang==0.17.1

# RUSTFLAGS replaces the flags of .cargo/config.toml, which only tests need.
PATH=$tools/bin:$PATH RUSTFLAGS="--remap-path-prefix=${CARGO_HOME:-$HOME/.cargo}=/cargo" \
    cargo zigbuild --profile dist --locked --package usher --target "$triple.$glibc" >&2

binary=$(realpath "${CARGO_TARGET_DIR:-target}/$triple/dist/usher")
needed=$(packaging/needed-glibc.sh "$binary")
if ! printf '%s\n' "$needed" "$glibc" | sort --version-sort --check=quiet; then
    echo "$binary needs glibc $needed, not $glibc" >&2
    exit 1
fi
"$binary" --version >&2
echo "$binary"
