# Sourced with the path of a private SSH key, or an empty one. Sets `key` to it, or to a new key in the folder `work`.
# shellcheck shell=bash disable=SC2154
if [ -n "$1" ]; then
    key=$(realpath --canonicalize-existing "$1")
else
    key=$work/key
    ssh-keygen -q -t ed25519 -N '' -f "$key"
    echo "Signing with a temporary key. For a release, set SIGNING_KEY to your private SSH key." >&2
fi
