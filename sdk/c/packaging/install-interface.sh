#!/bin/bash
# Installs the headers, and the files for CMake and pkg-config.
# Usage: install-interface.sh PREFIX LINKER_FLAGS_OF_THE_STATIC_LIBRARY
set -euo pipefail

prefix=$1 here=$(dirname "$0")
version=$(sed -n 's/^version = "\(.*\)"/\1/p' "$here/../../Cargo.toml")

install -D -m 644 -t "$prefix/include" "$here"/../include/*
install -D -m 644 -t "$prefix/lib/cmake/usher" "$here/usher-config.cmake"
sed "s/@VERSION@/$version/" "$here/usher-config-version.cmake" > "$prefix/lib/cmake/usher/usher-config-version.cmake"

describe() {
    install -D -m 644 /dev/stdin "$prefix/lib/pkgconfig/$1.pc" <<END
prefix=\${pcfiledir}/../..

Name: $1
Description: Holds a seat of a license while a program runs
Version: $version
Cflags: -I\${prefix}/include
Libs: $2
END
}
describe usher "-L\${prefix}/lib -lusher"
describe usher-static "\${prefix}/lib/$2"
