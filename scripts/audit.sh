#!/usr/bin/env bash
# Looks up known vulnerabilities in the dependencies of everything that is shipped. `make audit` provides the programs.
set -euo pipefail
cd "$(dirname "$0")/.."

failed=()
look_up() {
    echo "== $1"
    "${@:2}" || failed+=("$1")
}

echo "This asks the advisory databases of Rust, npm and PyPI, so it needs the internet."
look_up "the server" cargo-deny --locked --workspace check --config .config/deny.toml advisories
look_up "the Rust clients" cargo-deny --locked --manifest-path sdk/Cargo.toml --workspace check --config .config/deny.toml advisories
look_up "the console" npm audit --package-lock-only --prefix web-ui
look_up "the Node.js SDK" npm audit --package-lock-only --prefix sdk/node
look_up "the Python SDK" pip-audit --progress-spinner off sdk/python

if [ ${#failed[@]} != 0 ]; then
    printf '\nThe audit did not pass for:\n' >&2
    printf '  %s\n' "${failed[@]}" >&2
    echo "Each has an advisory above, or could not reach its database. In that case, run it again with internet access." >&2
    exit 1
fi
