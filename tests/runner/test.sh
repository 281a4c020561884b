#!/usr/bin/env bash
# Runs the stages of `make test` and prints how long each took.
#
# Most tests with servers wait for timers and leave a core idle, so other stages run beside them: those that only compute at
# the lowest priority. Their output is printed when they have ended.
set -euo pipefail
cd "$(dirname "$0")/../.."

# Runs targets one after the other, also after a failure. `build` is up to date, and would wait for cargo's lock.
stages() {
    for stage in "$@"; do
        local began=$SECONDS result=
        make --no-print-directory --assume-old=build "$stage" || result=" FAILED"
        printf '%6d s  %s%s%s\n' $((SECONDS - began)) "$stage" "${remark:-}" "$result" >> "$TEST_LOGS/times"
    done
}

if [ "${1:-}" = --background ]; then
    # Linux may share the processor between sessions first, and servers start their own.
    nice 2> /dev/null > /proc/self/autogroup || true
    remark=" (in the background)"
    stages "${@:2}"
    exit
fi

# start_background NICENESS STAGE...
start_background() {
    # A shell ignores these signals in its background jobs, and some tests send them.
    setsid env --default-signal=INT,QUIT nice -n "$1" bash "$0" --background "${@:2}" > "$TEST_LOGS/$2.log" 2>&1 &
    background[$2]=$!
}

# finish_background FIRST_STAGE
finish_background() {
    local status=0
    wait "${background[$1]}" || status=$?
    unset "background[$1]"
    cat "$TEST_LOGS/$1.log"
    return "$status"
}

stop_if_failed() {
    if grep FAILED "$TEST_LOGS/times"; then exit 1; fi
}

TEST_LOGS=$(mktemp -d)
export TEST_LOGS
declare -A background=()
trap 'for job in "${background[@]}"; do kill -- "-$job" 2> /dev/null || true; done; rm -r "$TEST_LOGS"' EXIT

stages tools node
start_background 19 test-tools
stages build-tests
finish_background test-tools
stop_if_failed

# `released`, `rust` and `check` need cargo's lock, and must reach it in this order: `check` keeps it for minutes.
start_background 19 sim disasters bootstraps verifiers web chart check
start_background 0 released selling browser-pages sealing upgrade-quick
stages python coditect rust docs compat schema e2e watch sites drill flood installer-test processes
finish_background released
stages browser-frames
finish_background sim

cat "$TEST_LOGS/times"
printf '%6d s  in total\n' "$SECONDS"
stop_if_failed
