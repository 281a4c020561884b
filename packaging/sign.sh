#!/usr/bin/env bash
# Writes SHA256SUMS for the files in DIR, its signature by the SSH key KEY, and the public key as allowed_signers.
#
# Without KEY it signs with a new key, which is then deleted.
set -euo pipefail
dir=${1:?usage: sign.sh DIR [KEY]}
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
source "$(dirname "$(realpath "$0")")/signing-key.sh" "${2:-}"

cd "$dir"
rm -f SHA256SUMS SHA256SUMS.sig
sha256sum usher* > SHA256SUMS
ssh-keygen -q -Y sign -n file -f "$key" SHA256SUMS
public=$(ssh-keygen -y -f "$key" | cut -d ' ' -f 1,2)
echo "usher $public" > allowed_signers
