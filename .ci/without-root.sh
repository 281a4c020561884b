#!/usr/bin/env bash
# Runs a command as the user usher-ci, who owns a folder for that time: unshare --mount without-root.sh FOLDER COMMAND...
#
# Toolchains are often installed in root's home, which no other user may enter. In the new mounts, that home has only
# the toolchains, and everybody may read it.
set -euo pipefail
folder=${1:?usage: without-root.sh FOLDER COMMAND...}
shift
user=usher-ci
id $user > /dev/null 2>&1 || useradd --system --user-group --home-dir "$folder/home" $user

export RUSTUP_HOME=${RUSTUP_HOME:-$HOME/.rustup}
toolchains=$(tr : '\n' <<< "$PATH:$RUSTUP_HOME" | sed -n "s|^$HOME/\([^/]*\).*|\1|p" | sort -u)
public=$folder/toolchains
mkdir -p "$public" "$folder/home"
mount -t tmpfs -o mode=755 toolchains "$public"
for name in $toolchains; do
    [ ! -d "$HOME/$name" ] || mount --rbind -o X-mount.mkdir "$HOME/$name" "$public/$name"
done
mount --move "$public" "$HOME"

trap 'chown --recursive --no-dereference root: "$folder"' EXIT
chown --recursive --no-dereference $user: "$folder"
HOME=$folder/home USER=$user LOGNAME=$user setpriv --reuid $user --regid $user --clear-groups "$@"
