#!/usr/bin/env bash
# Runs the tests of an SDK that need no server, on Windows, macOS or Linux: test-sdk.sh python|rust|dotnet|java|node
# The last three test the packages that `make sdks` has written into dist/sdks. JUNIT is a class path with JUnit 5 and its
# console; without it, Maven downloads one.
set -euo pipefail
cd "$(dirname "$0")/.."

# Paths are relative, because programs for Windows do not understand the absolute ones of its bash.
work=target/test-sdk/${1:?usage: test-sdk.sh python|rust|dotnet|java|node}
version=$(sed -n 's/^version = "\(.*\)"/\1/p' sdk/Cargo.toml)
if [ "${OS:-}" = Windows_NT ]; then
    python=python programs=Scripts separator=';'
else
    python=python3 programs=bin separator=:
fi

test_python() {
    $python -m venv "$work"
    "$work/$programs/python" -m pip install --quiet --editable 'sdk/python[test]'
    cd sdk/python
    "../../$work/$programs/python" -m pytest --quiet --ignore=tests/test_{borrowing,demo,node}.py
}

test_rust() {
    cargo test --locked --manifest-path sdk/Cargo.toml --workspace --features usher-client/testing,usher-c/testing
}

test_dotnet() {
    dotnet build sdk/dotnet/tests --source "$PWD/dist/sdks" --artifacts-path "$work/artifacts" --output "$work"
    dotnet "$work/Usher.Tests.dll"
}

test_java() {
    local junit=org.junit.platform:junit-platform-console-standalone:1.9.1
    [ -n "${JUNIT:-}" ] || mvn --batch-mode --quiet dependency:copy -Dartifact=$junit "-DoutputDirectory=$work"
    local classes=dist/sdks/usher-client-$version.jar$separator$work$separator${JUNIT:-$(echo "$work"/*.jar)}
    javac -d "$work" -cp "$classes" -encoding UTF-8 sdk/java/src/test/java/usher/client/*.java
    java -cp "$classes" org.junit.platform.console.ConsoleLauncher --fail-if-no-tests --select-class usher.client.SeatTest
}

test_node() {
    tar -x -z --strip-components 1 -f "dist/sdks/usher-client-$version.tgz" -C "$work"
    cp -R sdk/node/test "$work"
    node --test "$work/test/seat.test.mjs"
}

[ "$(type -t "test_$1")" = function ] || { echo "There is no SDK $1." >&2; exit 64; }
rm -rf "$work"
mkdir -p "$work"
"test_$1"
