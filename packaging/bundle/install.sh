#!/bin/sh
# Verifies a bundle of usher, and only then unpacks and installs it. It needs no network.
set -eu
umask 022

usage="usage: sh install.sh BUNDLE.tar ALLOWED_SIGNERS [DIRECTORY]

Checks BUNDLE.tar.sig with the vendor's key in ALLOWED_SIGNERS. Then installs the server, and
keeps the bundle's files in /opt/usher-bundle. With DIRECTORY, only unpacks them there."

fail() {
    echo "error: $*" >&2
    exit 1
}

verify_and_unpack() {
    # A private copy, so that the archive cannot change between the check and its use.
    cat < "$bundle" > "$work/bundle.tar"
    ssh-keygen -Y verify -f "$signers" -I usher -n usher-bundle -s "$bundle.sig" < "$work/bundle.tar" ||
        fail "$bundle is damaged, or not signed by the key in $signers. Nothing was installed. Get it again from the vendor"
    mkdir "$work/files"
    tar --extract --no-same-owner --strip-components 1 --file "$work/bundle.tar" --directory "$work/files"
}

# apt refuses an older version, another architecture and missing dependencies before it changes anything.
install_package() {
    DEBIAN_FRONTEND=noninteractive apt-get install --quiet --yes --no-install-recommends --no-remove \
        -o APT::Sandbox::User=root "$work"/files/packages/usher_*.deb
}

# rpm needs no package sources, and refuses an older version and missing dependencies before it changes anything.
install_rpm() {
    rpm --upgrade --replacepkgs "$work"/files/packages/usher-*.rpm
}

install_tarball() {
    set -- --extract --file "$work"/files/packages/usher-*-linux-*.tar.gz --strip-components 1
    tar "$@" --directory "$work"
    new=$("$work/bin/usher" --version) || fail "the bundle's server does not run on this machine"
    old=$(/usr/local/bin/usher --version 2> /dev/null) || old=$new
    printf '%s\n' "$old" "$new" | sort --check=quiet --version-sort || fail "$new is older than the installed $old"
    tar "$@" --directory /usr/local
    systemd-sysusers usher.conf
    systemd-tmpfiles --create usher.conf
    systemctl daemon-reload
    /usr/local/share/usher/other-servers | xargs systemctl try-restart usher.service
}

case "$#:${1:-}" in
    1:--help) echo "$usage" && exit ;;
    [23]:[!-]*) bundle=$1 signers=$2 only_unpack=${3:-} ;;
    *) echo "$usage" >&2 && exit 64 ;;
esac
for file in "$bundle" "$bundle.sig" "$signers"; do
    [ -r "$file" ] || fail "$file cannot be read"
done
command -v ssh-keygen > /dev/null || fail "ssh-keygen is missing; install the OpenSSH client, 8.1 or newer"
if ssh-keygen -Y verify 2>&1 | grep -q -- 'option -- .\?Y'; then
    fail "this ssh-keygen is too old to verify signatures. Verify and unpack the bundle on a machine with OpenSSH 8.1 or newer"
fi
[ ! -e "$only_unpack" ] || fail "$only_unpack exists; name a new directory"
[ -n "$only_unpack" ] || [ "$(id -u)" = 0 ] || fail "run this command with sudo"

target=${only_unpack:-/opt/usher-bundle}
work=$(mktemp --directory "$(realpath "$target").XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
verify_and_unpack
if [ -z "$only_unpack" ]; then
    # The bundle of 0.5.0 has no such check.
    [ ! -e "$work/files/scripts/check-upgrade.sh" ] || bash "$work/files/scripts/check-upgrade.sh"
    if [ -e /usr/local/bin/usher ]; then
        install_tarball
    elif command -v apt-get > /dev/null; then
        install_package
    elif command -v rpm > /dev/null; then
        install_rpm
    else
        install_tarball
    fi
    rm -rf "$target"
fi
mv "$work/files" "$target"
echo "Done. The next steps are in $target/docs/operate/air-gap.md."
