#!/usr/bin/env bash
# Packs the packages in DIST and all else that a site needs into one archive in DIST/bundle, signed by the SSH key KEY.
#
# PYTHON has pip and packaging. WHEEL_PYTHONS and WHEEL_PLATFORMS say for which systems it downloads the SDK's dependencies.
set -euo pipefail
umask 022
[ $# -ge 2 ] || { echo "usage: $0 DIST NAME [KEY]" >&2; exit 64; }
dist=$(realpath "$1") name=$2
here=$(dirname "$(realpath "$0")")
repository=$here/../..
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/$name out=$dist/bundle
source "$here/../signing-key.sh" "${3:-}"

rm -rf "$out"
mkdir -p "$root"/{packages,wheels} "$out"
(cd "$dist" && sha256sum --check --quiet SHA256SUMS)
find "$dist" -maxdepth 1 -type f -name 'usher*' ! -name 'usher-c-*' -exec cp --target-directory "$root/packages" {} +
find "$dist" -maxdepth 1 -type f -name 'usher-c-*' -exec install -D -m 644 --target-directory "$root/c" {} +
[ ! -d "$dist/sdks" ] || cp --recursive "$dist/sdks" "$root"
"$here/../sign.sh" "$root/packages" "$key"
(cd "$repository" && cp --recursive --parents ./*.md LICENSE docs sdk/{bindings,c,dotnet,java,node,python,rust}/README.md \
    sdk/{c,python}/examples sdk/rust/examples/studio.rs sdk/{dotnet,java,node}/sample sdk/spec/*.md packaging/monitoring "$root")
install -D --target-directory "$root/scripts" "$repository/packaging/scripts/verify_audit.py" "$here/../check-upgrade.sh"
"$PYTHON" "$here/../notices.py" > "$root/THIRD-PARTY-LICENSES"

read -ra pythons <<< "$WHEEL_PYTHONS"
read -ra platforms <<< "$WHEEL_PLATFORMS"
"$PYTHON" "$here/wheels.py" "$dist"/*.whl "$root/wheels" --pythons "${pythons[@]}" --platforms "${platforms[@]}"

tar --create --sort=name --owner=0 --group=0 --mode=u=rwX,go=rX --mtime="@${SOURCE_DATE_EPOCH:-0}" \
    --directory "$work" --file "$out/$name.tar" "$name"
ssh-keygen -q -Y sign -n usher-bundle -f "$key" "$out/$name.tar"
cp "$here/install.sh" "$root/packages/allowed_signers" "$out"
