#!/usr/bin/env bash
# Runs a command in a network namespace without a route, where the system allows one. Tests configure servers with
# generated hosts and keys for mail, webhooks and Stripe, and those servers must not call anybody.
set -euo pipefail

if unshare --net ip link set lo up 2> /dev/null; then
    exec unshare --net sh -c 'ip link set lo up && exec "$@"' sh "$@"
fi
echo "no network namespace: that needs root and \`ip\`" >&2
exec "$@"
