#!/bin/bash
# Builds the C library for a platform, and packs it as DIST/usher-c-VERSION-PLATFORM and an archive of that folder.
# Usage: cross-package.sh PLATFORM TARGET_FOLDER DIST
set -euo pipefail

platform=$1 folder=$2 dist=$3 here=$(dirname "$0")
version=$(sed -n 's/^version = "\(.*\)"/\1/p' "$here/../../Cargo.toml")
name=usher-c-$version-$platform
prefix=$dist/$name

# One package at a time: together, the library would get the feature `unverified` that usher-run asks for.
build() { "$here/cross-cargo.sh" "$platform" "$folder" --release --package "$1"; }

# Everything but the library, for a platform that has only the shared one.
install_interface() {
    install -D -m 644 -t "$prefix/include" "$here"/../include/*
    install -D -m 644 -t "$prefix/lib/cmake/usher" "$here/usher-config.cmake"
    install -D -m 644 /dev/stdin "$prefix/lib/pkgconfig/usher.pc" <<END
prefix=\${pcfiledir}/../..

Name: usher
Description: Holds a seat of a license while a program runs
Version: $version
Cflags: -I\${prefix}/include
Libs: -L\${prefix}/lib -lusher
END
}

require_old_glibc() {
    local newest
    newest=$(readelf --version-info "$1" | grep -o 'GLIBC_[0-9.]*' | sort --version-sort | tail -n 1)
    printf '%s\n' "$newest" GLIBC_2.17 | sort --version-sort --check=quiet || { echo "$1 needs $newest, not 2.17." >&2; exit 1; }
}

built=$(build usher-c)/release
[[ $platform == macos-* ]] || build usher-run > /dev/null
rm -rf "$prefix" "$prefix.zip" "$prefix.tar.gz"
case $platform in
    windows-*)
        install_interface
        install -D -t "$prefix/bin" "$built/usher.dll" "$built/usher-run.exe"
        install -m 644 "$built/usher.dll.lib" "$prefix/lib/usher.lib"
        ;;
    linux-*)
        [ "$platform" = linux-x64 ] && gcc=gcc || gcc=aarch64-linux-gnu-gcc
        PATH=$(dirname "$(command -v "$($gcc -print-prog-name=ld)")"):$PATH "$here/install.sh" "$built" "$prefix"
        install -D -t "$prefix/bin" "$built/usher-run"
        require_old_glibc "$prefix/lib/libusher.so"
        require_old_glibc "$prefix/bin/usher-run"
        ;;
    macos-*)
        install_interface
        install "$built/libusher.dylib" "$prefix/lib"
        echo "Built, not run: this library was linked on Linux, and no test has run it on macOS." > "$prefix/UNTESTED.txt"
        ;;
esac
install -m 644 "$here/../../../LICENSE" "$prefix"
python3 "$here/../../../packaging/notices.py" "$(basename "$(dirname "$built")")" > "$prefix/THIRD-PARTY-LICENSES"

# For the packages of the bindings.
find "$prefix" -regex '.*\(usher\.\(so\|dll\|dylib\)\|LICENSES\)' -exec install -D -m 644 -t "$folder/libraries/$platform" {} +

cd "$dist"
if [[ $platform == windows-* ]]; then
    python3 -m zipfile --create "$name.zip" "$name"
else
    tar --create --gzip --sort=name --owner=0 --group=0 --file "$name.tar.gz" "$name"
fi
echo "$prefix"
