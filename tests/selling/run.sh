#!/usr/bin/env bash
# Runs pytest in this folder, in a network namespace without a route. USHER is the binary to test.
set -euo pipefail
root=$(realpath "$(dirname "$0")/../..")
USHER=$(realpath "${USHER:-$root/target/debug/usher}")
export USHER
unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY

isolated=(unshare --net)
[ "$(id -u)" = 0 ] || isolated+=(--map-root-user)
if ! "${isolated[@]}" ip link set lo up 2> /dev/null; then
    echo "selling: these tests need \`ip\` and network namespaces: skipped"
    exit
fi
cd "$root/tests/selling"
exec "${isolated[@]}" sh -c 'ip link set lo up && exec "$@"' sh "$root/.venv/bin/python" -m pytest "$@"
