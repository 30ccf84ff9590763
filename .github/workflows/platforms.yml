# Builds and tests on real Windows, macOS and ARM machines, which `make ports` only emulates or compiles for.
# Start it in the Actions tab, or with `gh workflow run platforms.yml`.
name: Platforms
on: workflow_dispatch
permissions:
  contents: read

jobs:
  # The library and the C API, with the tests of tests/ports.
  library:
    name: ${{ matrix.name }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: Windows with MinGW, runner: windows-2025, shell: "msys2 {0}" }
          - { name: macOS on ARM64, runner: macos-15, shell: bash }
    defaults:
      run:
        shell: ${{ matrix.shell }}
    steps:
      - uses: actions/checkout@v4
      # The port tests compile GoogleTest from source.
      - uses: actions/checkout@v4
        with: { repository: google/googletest, ref: v1.15.2, path: build/googletest }
      - if: runner.os == 'Windows'
        uses: msys2/setup-msys2@v2
        with:
          msystem: UCRT64
          pacboy: >-
            gcc:p cmake:p ninja:p boost:p nlohmann-json:p openssl:p sqlite3:p libsodium:p lz4:p zstd:p zlib:p
      - if: runner.os == 'macOS'
        run: |
          brew install boost nlohmann-json openssl@3 libsodium lz4 zstd
          echo "CMAKE_PREFIX_PATH=$(brew --prefix openssl@3):$(brew --prefix)" >>"$GITHUB_ENV"
      - name: Build
        run: |
          cmake -S . -B build/tree -G Ninja -D SYNCLINE_C=ON -D SYNCLINE_COMMAND=OFF -D SYNCLINE_TESTS=OFF \
            -D SYNCLINE_PORT_TESTS=ON -D SYNCLINE_GTEST_SOURCE="$PWD/build/googletest/googletest"
          cmake --build build/tree
      - name: Test
        # Windows finds the DLL through the PATH.
        run: PATH=$PWD/build/tree/clients/c:$PATH ctest --test-dir build/tree --output-on-failure --no-tests=error

  linux-arm:
    name: Linux on ARM64
    runs-on: ubuntu-24.04-arm
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v4
      # It installs the packages that it needs.
      - run: make test
