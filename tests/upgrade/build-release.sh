#!/usr/bin/env bash
# Builds the `usher` binaries of released commits and prints their paths: build-release.sh COMMIT...
# Status 3 means that the clone does not have a commit.
#
# A binary is kept in the target folder until this script changes. The releases of one call share their compiled
# dependencies, which are deleted when all are built.
set -euo pipefail
recipe=$(cksum < "$0")
cd "$(dirname "$0")/../.."

released=${CARGO_TARGET_DIR:-$PWD/target}/released
work=$released/work

build() {
    local commit=$1 source=$work/source
    if ! git cat-file -e "$commit^{commit}" 2> /dev/null; then
        echo "commit $commit is missing; a shallow clone gets it with: git fetch --unshallow" >&2
        exit 3
    fi
    rm -rf "$source"
    mkdir -p "$source" "$released/$commit"
    # With the times of the commit, cargo could take the crates of another release for up to date.
    git archive "$commit" | tar --extract --touch --directory "$source"
    cp rust-toolchain.toml "$source"
    sed -i '/^\[profile\./,$d' "$source/Cargo.toml"
    cat >> "$source/Cargo.toml" <<'END'
[profile.dev]
debug = false
strip = "debuginfo"

[profile.dev.package]
"*" = { debug-assertions = false, overflow-checks = false }
# Sign-ins, and the start of a node.
argon2.opt-level = 3
base2histogram.opt-level = 3
# What each seat call signs, hashes, stores and allocates.
curve25519-dalek.opt-level = 1
sha2.opt-level = 1
redb.opt-level = 1
libmimalloc-sys.opt-level = 1
END
    # A release cannot follow the lints of a newer compiler. Unoptimised, jitter entropy delays each start.
    (cd "$source" && RUSTFLAGS="--cap-lints allow" AWS_LC_SYS_NO_JITTER_ENTROPY=1 CARGO_INCREMENTAL=0 \
        CARGO_TARGET_DIR=$work/target cargo build --locked --quiet --package usher --bin usher)
    mv "$work/target/debug/usher" "$released/$commit/usher"
    echo "$recipe" > "$released/$commit/recipe"
}

mkdir -p "$released"
exec 9> "$released/lock"
flock 9
for commit in "$@"; do
    if [ ! -x "$released/$commit/usher" ] || ! grep -qsxF "$recipe" "$released/$commit/recipe"; then
        build "$commit" 9>&-
    fi
    echo "$released/$commit/usher"
done
rm -rf "$work"
