#!/usr/bin/env bash
# Checks what `make demo` and `make test` need, and names all that is missing. As root, it installs the Debian packages.
# Usage: requirements.sh OLDEST_PYTHON
set -uo pipefail
cd "$(dirname "$0")/.." || exit

status=0
missing() {
    printf '%s\n' "$@" >&2
    status=69
}

if [ "$(uname -s)" != Linux ]; then
    missing "The server and its tests run only on Linux."
    exit $status
fi

packages=(gcc=cc python3=python3 curl=curl)
cc -E -include stdio.h -x c /dev/null > /dev/null 2>&1 || packages+=(libc6-dev)
python3 -c 'import ensurepip' 2> /dev/null || packages+=(python3-venv)
scripts/need.sh "${packages[@]}" || status=$?

if command -v python3 > /dev/null && ! python3 -c "import sys; sys.exit(sys.version_info < (${1/./, }))"; then
    missing "Python $1 or later is needed, but python3 is $(python3 --version)."
fi

# The library with which conda.sh installs Node.js needs this version of Python.
if ! node web-ui/scripts/node-version.mjs 2> /dev/null && python3 -c 'import sys; sys.exit(sys.version_info >= (3, 10))' 2> /dev/null; then
    missing "Node.js 26 or later is needed, or Python 3.10 or later to install it."
fi

if ! command -v cargo > /dev/null; then
    missing "Rust is missing: cargo is not in PATH. Install it with rustup: https://rustup.rs"
elif ! cargo --version > /dev/null; then
    missing "The Rust toolchain of rust-toolchain.toml is missing. Install it with: rustup toolchain install"
fi
exit $status
