#!/usr/bin/env bash
# Prints the oldest glibc that a binary runs with: the newest symbol version that it uses.
set -euo pipefail
readelf --version-info --wide "${1:?usage: needed-glibc.sh BINARY}" |
    grep -oP 'Name: GLIBC_\K[0-9.]+' | sort --version-sort | tail -n 1
