# The tests of every commit, and the SDKs on real Windows and macOS. docs/internals/releasing.md describes the jobs.
name: Test

on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

defaults:
  run:
    shell: bash

jobs:
  linux:
    name: make ${{ matrix.target }}
    strategy:
      fail-fast: false
      matrix:
        target: [test, test-more]
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # As root on Debian, the targets install what they need. The tests create namespaces and mount disks.
    container:
      image: rust:1-bookworm
      options: --privileged --init
    steps:
      # The tests build the earlier releases from the history.
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: rustup toolchain install
      - run: scripts/need.sh python3=python3 python3-venv
      - run: make ${{ matrix.target }}

  sdk-packages:
    name: make sdks
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container: rust:1-bookworm
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: rustup toolchain install
      - run: scripts/need.sh python3=python3 python3-venv
      - run: make sdks PLATFORMS="windows-x64 macos-universal"
      - uses: actions/upload-artifact@v6
        with:
          name: sdks
          path: dist/sdks
          if-no-files-found: error

  sdks:
    name: ${{ matrix.sdk }} on ${{ matrix.system }}
    needs: sdk-packages
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2025, macos-15]
        sdk: [python, rust, dotnet, java, node]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      # Tests compare files byte for byte.
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v7
        with:
          name: sdks
          path: dist/sdks
      - if: matrix.sdk == 'python'
        uses: actions/setup-python@v6
        with:
          python-version: "3.12"
      - if: matrix.sdk == 'rust'
        run: rustup toolchain install
      - if: matrix.sdk == 'dotnet'
        uses: actions/setup-dotnet@v5
        with:
          dotnet-version: "8.0.x"
      # Otherwise the runner's newest SDK builds, which needs packages for .NET 8 from a registry that the tests do not use.
      - if: matrix.sdk == 'dotnet'
        run: dotnet new globaljson --sdk-version 8.0.100 --roll-forward latestFeature
      - if: matrix.sdk == 'java'
        uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: "17"
      - if: matrix.sdk == 'node'
        uses: actions/setup-node@v6
        with:
          node-version: "26"
      - run: scripts/test-sdk.sh ${{ matrix.sdk }}
