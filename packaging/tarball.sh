#!/usr/bin/env bash
# Builds the tarball, whose one top folder has the layout of /usr/local.
set -euo pipefail
[ $# = 2 ] || { echo "usage: $0 BINARY OUT.tar.gz" >&2; exit 64; }
here=$(dirname "$(realpath "$0")")
name=$(basename "$2" .tar.gz)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

"$here/stage.sh" "$1" /usr/local "$work/$name"
install -m 644 "$here/../LICENSE" "$work/$name/share/doc/usher"
# Without entries for directories, so that unpacking does not change the owner or mode of existing ones.
find "$work" -type f -printf '%P\n' | LC_ALL=C sort |
    tar --create --owner=0 --group=0 --mtime="@${SOURCE_DATE_EPOCH:-0}" --directory "$work" --files-from - |
    gzip --no-name "-${COMPRESSION:-9}" > "$2"
