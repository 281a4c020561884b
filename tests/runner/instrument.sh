#!/bin/sh
# Wraps rustc for the crates of this workspace, so that they count the lines that run.
# The counters are kept in a mapped file, because the tests kill most of the servers that they start.
exec "$@" -C instrument-coverage -C llvm-args=-runtime-counter-relocation
