#!/usr/bin/env bash
# Records the behavior of a release's `ledger` crate: record.sh COMMIT. With COVERAGE=1, cargo-tarpaulin instead
# measures which lines of the rules the record covers.
set -euo pipefail
cd "$(dirname "$0")/../../.."

commit=$(git rev-parse --short=7 "${1:?usage: record.sh COMMIT}")
target=${CARGO_TARGET_DIR:-$PWD/target}
source=$target/released/$commit/recorder
record=$PWD/ledger/tests/released/$commit.record

mkdir -p "$source"
git archive "$commit" | tar --extract --directory "$source"
rm -rf "$source"/ledger/tests/{released,random,script}
mkdir -p "$source/ledger/tests/released"
cp -r ledger/tests/released/recorder "$source/ledger/tests/released/"
cp -r ledger/tests/{random,script} "$source/ledger/tests/"

cd "$source"
export CARGO_TARGET_DIR=$target/released/target CARGO_PROFILE_DEV_OPT_LEVEL=0
if [ -n "${COVERAGE:-}" ]; then
    exec cargo tarpaulin --engine llvm --package ledger --example recorder --command build --skip-clean --out stdout \
        --include-files 'ledger/src/*' -- "$target/released/coverage.record"
fi
cargo run --quiet --locked --package ledger --example recorder "$record"
