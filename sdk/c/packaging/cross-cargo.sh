#!/bin/bash
# Cross-compiles a part of the clients' workspace on Linux x86-64, and prints the target's output folder (the parent of
# `release`). Usage: cross-cargo.sh PLATFORM TARGET_FOLDER [ARGUMENT OF cargo build]... The first run installs Rust and
# zig in .venv/cross. scripts/tools.mk lists the Debian packages for each platform.
set -euo pipefail

platform=$1 folder=$(realpath -m "$2")
shift 2
here=$(cd "$(dirname "$0")" && pwd)
top=$(cd "$here/../../.." && pwd)
tools=$top/.venv/cross
rust=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' "$top/sdk/Cargo.toml")
declare -A targets=(
    [windows-x64]=x86_64-pc-windows-msvc
    [linux-x64]=x86_64-unknown-linux-gnu [linux-arm64]=aarch64-unknown-linux-gnu
    [macos-arm64]=aarch64-apple-darwin [macos-x64]=x86_64-apple-darwin
)
target=${targets[$platform]:?is unknown; the platforms are ${!targets[*]}}

install_rust() {
    local libraries
    mapfile -t libraries < <(printf "rust-std-%s=$rust\n" "${targets[@]}" | sort)
    "$top/scripts/conda.sh" "$tools/rust" --no-deps "rust=$rust" "${libraries[@]}"
}

# The latest Zig builds for macOS 15, and the SDKs support macOS 13.
install_zig() { "$top/scripts/venv.sh" "$tools/zig" ziglang==0.14.1 cargo-zigbuild==0.25.1; }

# Replaces Microsoft's SDK with mingw-w64's compiler and import libraries, and our own start-up code.
prepare_windows() {
    local mingw=x86_64-w64-mingw32 kit=$folder/windows-kit llvm=$tools/rust/lib/rustlib/x86_64-unknown-linux-gnu/bin name
    mkdir -p "$kit"
    for name in advapi32 bcrypt crypt32 dbghelp kernel32 msvcrt ntdll userenv ws2_32; do
        ln -sf "$($mingw-gcc -print-file-name=lib$name.a)" "$kit/$name.lib"
    done
    ln -sf "$($mingw-gcc -print-libgcc-file-name)" "$kit/gcc.lib"
    ln -sf "$llvm/llvm-ar" "$kit/llvm-lib"
    # Import libraries for the symbols that mingw-w64's own import libraries lack.
    printf '%s\n' 'LIBRARY msvcrt.dll' EXPORTS __CxxFrameHandler3 _CxxThrowException pow ceil floor > "$kit/runtime.def"
    printf '%s\n' 'LIBRARY ntdll.dll' EXPORTS __chkstk > "$kit/stack.def"
    for name in runtime stack; do (cd "$kit" && $mingw-dlltool -d $name.def -l $name.lib); done
    $mingw-gcc -O1 -c "$here/windows-start.c" -o "$kit/library.o"
    $mingw-gcc -O1 -c "$here/windows-start.c" -o "$kit/program.o" -DPROGRAM
    local version
    version=$(sed -n 's/^version = "\(.*\)"/\1/p' "$top/sdk/Cargo.toml")
    describe() {
        sed "s/@VERSION@/$version/; s/@NUMBERS@/${version//./,},0/; s/@TYPE@/$2/; s/@FILE@/$3/" "$here/windows-version.rc" |
            $mingw-windres --input-format rc --output "$kit/$1.res"
    }
    describe library 2 usher.dll
    describe program 1 usher-run.exe
    cat > "$kit/rust-lld" <<END
#!/bin/bash
[[ " \$* " == *" /DLL "* ]] && start=library || start=program
exec "$llvm/rust-lld" "\$@" /DEBUG:NONE "/LIBPATH:$kit" "$kit/\$start.o" "$kit/\$start.res" runtime.lib stack.lib gcc.lib
END
    chmod +x "$kit/rust-lld"
    # Cargo does not track these two source files, so delete outputs that are older than they are.
    for name in "$folder/$target"/*/{deps,build/*/*/out}/usher{.dll,_run.exe}; do
        [[ $name -nt $here/windows-start.c && $name -nt $here/windows-version.rc ]] || rm -f "$name"
    done
    export CC_x86_64_pc_windows_msvc=$mingw-gcc AR_x86_64_pc_windows_msvc=$kit/llvm-lib
    export CARGO_TARGET_X86_64_PC_WINDOWS_MSVC_LINKER=$kit/rust-lld
}

# Replaces Apple's SDK with a text stub for each framework. A stub lists the symbols that the Rust bindings declare.
prepare_macos() {
    local kit=$folder/macos-kit pair framework source names
    for pair in Security:security-framework CoreFoundation:core-foundation SystemConfiguration:system-configuration; do
        framework=${pair%:*}
        source=$(cargo metadata --manifest-path "$top/sdk/Cargo.toml" --locked --format-version 1 --filter-platform "$target" |
            grep -oP "\"manifest_path\":\"\K[^\"]*/${pair#*:}-sys-[^/]*")
        names=$(grep -rhoP 'pub (fn|static( mut)?) \K\w+' "$source/src" | sort -u | sed 's/^/_/' | paste -sd ,)
        install -D -m 644 /dev/stdin "$kit/$framework.framework/$framework.tbd" <<END
--- !tapi-tbd
tbd-version: 4
targets: [ x86_64-macos, arm64-macos ]
install-name: '/System/Library/Frameworks/$framework.framework/Versions/A/$framework'
exports:
  - targets: [ x86_64-macos, arm64-macos ]
    symbols: [ ${names//,/, } ]
...
END
    done
    local flags=(-L "framework=$kit" "-Clink-arg=-F$kit" "-Clink-arg=-Wl,-install_name,@rpath/libusher.dylib")
    # codesign and install_name_tool need free space in the header.
    flags+=("-Clink-arg=-Wl,-headerpad_max_install_names")
    CARGO_ENCODED_RUSTFLAGS=$(IFS=$'\x1f' && echo "${flags[*]}")
    export CARGO_ENCODED_RUSTFLAGS
}

install_rust
export PATH=$tools/rust/bin:$tools/zig/bin:$PATH RUSTFLAGS=
case $platform in
    windows-*) prepare_windows; build=(cargo build --target "$target") ;;
    linux-*) install_zig; build=(cargo-zigbuild zigbuild --target "$target.2.17") ;;
    macos-*) install_zig; prepare_macos; build=(cargo-zigbuild zigbuild --target "$target") ;;
esac
"${build[@]}" --manifest-path "$top/sdk/Cargo.toml" --target-dir "$folder" --locked "$@" >&2
echo "$folder/$target"
