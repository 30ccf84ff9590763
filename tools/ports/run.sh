#!/usr/bin/env bash
# Builds Syncline for other platforms and compilers in build/ports, and runs what can run here. Needs `make release`.
#
#   tools/ports/run.sh [TARGET...]   windows arm64 armhf libc++ gcc macos subproject conan pip container debian12 debian13; all by default
set -euo pipefail
cd "$(dirname "$0")/../.."
all=(windows arm64 armhf libc++ gcc macos subproject conan pip container debian12 debian13)
native=$PWD/build/release/syncline
jobs=$(nproc)

# build OPTION...: configures and builds the library and the tests of tests/ports.
build() {
  cmake -S . -B "$work/tree" -G Ninja --log-level=WARNING -D SYNCLINE_TESTS=OFF -D SYNCLINE_PORT_TESTS=ON \
    -D SYNCLINE_WEB_DIST="$PWD/build/web" "$@" >/dev/null
  cmake --build "$work/tree" -j "$jobs"
}

# Only the library, and unoptimized: these targets ask whether a compiler accepts the code.
build_library() { build -D SYNCLINE_COMMAND=OFF -D SYNCLINE_OPTIMIZE=-O0 "$@"; }

unit_tests() { ctest --test-dir "$work/tree" -j "$jobs" --timeout 1200 --output-on-failure --no-tests=error; }

# script FILE WORD...: writes a script that runs the words with its own arguments.
script() {
  printf '#!/usr/bin/env bash\nexec %s"$@"\n' "$(printf '%q ' "${@:2}")" >"$1"
  chmod +x "$1"
}

# command_tests SUFFIX EMULATOR...: runs the target's command and C++ client beside native programs.
command_tests() {
  script "$work/syncline" "${@:2}" "$work/tree/syncline$1"
  script "$work/ledger_writer" "${@:2}" "$work/tree/tests/ports/ledger_writer$1"
  SYNCLINE_PORT=$target node tests/ports/interop.mjs "$work/syncline" "$native"
  node tests/e2e/hub/kill9.mjs "$work/syncline"
  # A cross build has no Python wheel.
  export SYNCLINE_SEEDS=${SYNCLINE_SEEDS:-5} SYNCLINE_LEDGER_WITHOUT=python
  node tests/ledger/ledger.mjs "$work/syncline" writes "$work/ledger_writer"
  node tests/ledger/ledger.mjs "$work/syncline" recovery "$work/ledger_writer"
}

# Installs the library in $work/prefix, with the DLLs that the C API needs, and uses it from there.
dll_tests() {
  local prefix=$work/prefix
  rm -rf "$prefix"
  cmake --install "$work/tree" --component library --prefix "$prefix" >/dev/null
  cp "$deps"/Library/bin/{libcrypto-3-x64,libssl-3-x64,libsodium,lz4,sqlite3,vcruntime140,zlib,zstd}.dll "$prefix/bin"
  # It exports the functions of its header and nothing else.
  diff <(grep -oP '\bsyncline_\w+(?=\()' include/syncline.h | sort -u) \
    <(x86_64-w64-mingw32-objdump -p "$prefix/bin/libsyncline-c.dll" | sed -n '/Name Pointer\] Table/,/^$/s/.*[0-9]\] //p' | sort)
  # Under Wine, Python fails to start if its output goes to a file, so it gets pipes.
  : | WINEPATH='' wine "$deps/python/python.exe" -I tests/ports/dll.py "Z:$prefix" 2>&1 | cat
}

windows() {
  # With its debugger, Wine gives a crashed program the exit status 0.
  local settings=(WINEPREFIX="$work/wine" WINEPATH="$deps/Library/bin;$work/tree/clients/c" WINEDEBUG=-all
                  WINEDLLOVERRIDES='mscoree=;mshtml=;winedbg.exe=' LC_ALL=C.UTF-8)
  export "${settings[@]}"
  build --toolchain "$PWD/cmake/toolchains/windows.cmake" -D CMAKE_FIND_ROOT_PATH="$deps/Library" \
    -D CMAKE_CROSSCOMPILING_EMULATOR=wine -D SYNCLINE_C=ON
  # One server for all programs, and Wine's background processes start before a test can lend them its pipes.
  mkdir -p "$WINEPREFIX"
  wineserver -k || true
  wineserver -p
  trap 'wineserver -k' EXIT
  wine winecfg /v win10 </dev/null >/dev/null 2>&1
  unit_tests
  dll_tests
  command_tests .exe env "${settings[@]}" wine
}

# arm QEMU
arm() {
  build --toolchain "$PWD/cmake/toolchains/$target.cmake" -D CMAKE_FIND_ROOT_PATH="$deps" \
    -D CMAKE_CROSSCOMPILING_EMULATOR="$1;-L;$deps"
  unit_tests
  command_tests "" "$1" -L "$deps"
}

libcxx() {
  # -pedantic-errors rejects the language extensions that MSVC lacks.
  build_library -D CMAKE_CXX_COMPILER=clang++-19 -D CMAKE_CXX_FLAGS='-stdlib=libc++ -pedantic-errors'
  unit_tests
}

newest_gcc() {
  local compiler=$deps/bin/x86_64-conda-linux-gnu-g++
  "$compiler" --version | sed -n 1p
  grep 'define BOOST_LIB_VERSION' "$deps/include/boost/version.hpp"
  build_library -D CMAKE_CXX_COMPILER="$compiler" -D CMAKE_PREFIX_PATH="$deps" -D SYNCLINE_MOLD=OFF
  unit_tests
  # A new Boost may have names that cmake/private_boost.cmake misses. The test installs the tree of this path.
  node tests/install/symbols.mjs "$work/tree/syncline"
}

# Nothing here runs a macOS program.
macos() {
  local zig=("$PWD/build/python/bin/python" -m ziglang)
  script "$work/c++" "${zig[@]}" c++ -target aarch64-macos.13.3 -g0 -fno-sanitize=undefined
  script "$work/ar" "${zig[@]}" ar
  script "$work/ranlib" "${zig[@]}" ranlib
  export ZIG_GLOBAL_CACHE_DIR=$work/cache ZIG_LOCAL_CACHE_DIR=$work/cache
  build_library --toolchain "$PWD/cmake/toolchains/cross.cmake" -D CMAKE_SYSTEM_NAME=Darwin -D CMAKE_FIND_ROOT_PATH="$deps" \
    -D CMAKE_CXX_COMPILER="$work/c++" -D CMAKE_AR="$work/ar" -D CMAKE_RANLIB="$work/ranlib" \
    -D CMAKE_INSTALL_NAME_TOOL=false -D SYNCLINE_CCACHE=OFF
}

# `make test-all` runs this test with the objects of build/release.
subproject() { SYNCLINE_COMPILE_ALL=1 node tests/install/git.mjs "$native"; }

conan() {
  export CONAN_HOME=$work/home SYNCLINE_OPTIMIZE=-O0
  "$deps/python/bin/conan" profile detect --force >/dev/null 2>&1
  "$deps/python/bin/conan" create packaging/conan --no-remote --build=missing -s compiler.cppstd=20
}

# The install from source. `make test-all` covers the wheel.
pip() {
  rm -rf "$work/clone" "$work/environment"
  git clone -q . "$work/clone"
  python3 -m venv "$work/environment"
  (cd "$work/clone" && SYNCLINE_OPTIMIZE=-O0 "$work/environment/bin/pip" install -q --disable-pip-version-check ./clients/python)
  rm -rf "$work/clone"
  "$work/environment/bin/python" -I tests/ports/installed.py
}

if [ "${1:-}" = --one ]; then
  target=$2
  work=$PWD/build/ports/$target
  deps=$work/deps
  tools/ports/setup.sh "$target"
  case $target in
    arm64) arm qemu-aarch64 ;;
    armhf) arm qemu-arm ;;
    libc++) libcxx ;;
    gcc) newest_gcc ;;
    container) tools/ports/container.sh ;;
    debian*) tools/ports/debian.sh "${target#debian}" ;;
    *) "$target" ;;
  esac
  exit
fi

[ $# -gt 0 ] || set -- "${all[@]}"
for target; do
  [[ " ${all[*]} " == *" $target "* ]] || { printf 'ports: unknown target "%s": expected %s\n' "$target" "${all[*]}" >&2; exit 2; }
done
failed=()
for target; do tools/stage.sh "$target" tools/ports/run.sh --one "$target" || failed+=("$target"); done
printf '%d passed, %d failed%s\n' $(($# - ${#failed[@]})) ${#failed[@]} "${failed[*]:+: ${failed[*]}}"
[ ${#failed[@]} -eq 0 ]
