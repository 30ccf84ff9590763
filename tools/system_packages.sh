#!/usr/bin/env bash
# tools/system_packages.sh TARGET: checks for the programs and libraries that a target of tools/setup.sh needs.
#
# Each check tries the thing itself, so it does not matter where that came from. With apt, the script installs what is
# missing. Otherwise it names it. CXX, CXXFLAGS and CMAKE_PREFIX_PATH apply, as they do in the build.
# It installs no package that starts a service: see tools/debian_server.sh.
set -euo pipefail
PATH=$PATH:/usr/sbin

# ---- What each target needs: `need NAME APT_DEPENDENCY CHECK...`. Only single tests need what has `want` instead.

compiler() {
  need 'a C++20 compiler (GCC 12, clang 19 or later)' g++ header version '__GNUC__ >= 12 || __clang_major__ >= 19'
}

product() {
  need 'CMake 3.25 or later' cmake version 3.25 cmake
  need Ninja ninja-build program ninja
  need 'Node 18 or later' nodejs version 18 node
  need npm npm program npm
  need 'Boost 1.81 or later' 'libboost-dev (>= 1.81) | libboost1.81-dev' header boost/version.hpp 'BOOST_VERSION >= 108100'
  need 'OpenSSL 3 or later' libssl-dev header openssl/opensslv.h 'OPENSSL_VERSION_MAJOR >= 3'
  need SQLite libsqlite3-dev header sqlite3.h
  need CLI11 libcli11-dev header CLI/CLI.hpp
  need zlib zlib1g-dev header zlib.h
  need LZ4 liblz4-dev header lz4.h
  need Zstandard libzstd-dev header zstd.h
  need libsodium libsodium-dev header sodium.h
  need nats.c libnats-dev header nats/nats.h
  need libcurl libcurl4-openssl-dev header curl/curl.h
  need cmark-gfm libcmark-gfm-dev header cmark-gfm.h
  need "cmark-gfm's extensions" libcmark-gfm-extensions-dev header cmark-gfm-core-extensions.h
  want 'jemalloc, for a hub under ulimit' libjemalloc-dev header jemalloc/jemalloc.h
}

python_development() {
  need 'Python 3.10 or later, with venv and headers' 'python3-dev, python3-venv' python3 -c '
import ensurepip, os, sys, sysconfig
sys.exit(sys.version_info < (3, 10) or not os.path.exists(sysconfig.get_path("include") + "/Python.h"))'
}

basic_tests() {
  product
  python_development
  need GoogleTest libgtest-dev header gtest/gtest.h
  need 'nlohmann JSON' nlohmann-json3-dev header nlohmann/json.hpp
}

# What the sources of all tests include, and the programs that both they and the linter run.
test_sources() {
  basic_tests
  want 'Qt 6' qt6-base-dev pkg-config --exists Qt6Widgets Qt6Test
  programs want git jq pkg-config
}

browser() {
  want Chromium 'chromium-headless-shell | chromium' program chromium-headless-shell chromium chromium-browser google-chrome
}

all_tests() {
  test_sources
  programs want ccache curl doxygen mold openssl valgrind
  browser
  want dpkg-shlibdeps dpkg-dev program dpkg-shlibdeps
  want ip iproute2 program ip
  want ps procps program ps
}

clang_19() {
  need 'clang 19' clang-19 program clang++-19
  need lld lld-19 clang++-19 -fuse-ld=lld -Wl,--version
}

mingw() { need MinGW g++-mingw-w64-x86-64-posix program x86_64-w64-mingw32-g++-posix; }

# arm TRIPLET QEMU
arm() {
  need "$1-g++" "g++-$1" program "$1-g++"
  need "$2" qemu-user program "$2"
}

target() {
  case $1 in
    build) product ;;
    package)
      product
      python_development
      need dpkg-shlibdeps dpkg-dev program dpkg-shlibdeps ;;
    docs)
      product
      python_development
      programs need doxygen ;;
    test) basic_tests ;;
    test-all)
      all_tests
      want 'Rust 1.63 or later' rustc version 1.63 rustc ;;
    sanitize)
      all_tests
      clang_19
      need "clang's sanitizers" libclang-rt-19-dev with_clang '' header sanitizer/asan_interface.h ;;
    check)
      test_sources
      clang_19
      mingw
      programs need clang-format-19 clang-22 clang-tidy-22 ;;
    bench)
      product
      python_development
      browser
      # It has the server's program and libraries, but not its service.
      want Redis redis-tools program redis-server redis-check-rdb ;;
    browsers)
      programs want firefox-esr
      want WebKitWebDriver webkit2gtk-driver program WebKitWebDriver
      want Xvfb xvfb program Xvfb ;;
    ci)
      target test-all
      target sanitize
      target check
      target ports-browser ;;
    litestream | ports-subproject) ;;
    file-systems)
      want mkfs.xfs xfsprogs program mkfs.xfs
      want mkfs.btrfs btrfs-progs program mkfs.btrfs
      want mkfs.ext4 e2fsprogs program mkfs.ext4 ;;
    generators)
      python_development
      need 'Java 11 or later' default-jre-headless version 11 java
      need Maven maven program mvn
      need Go golang-go program go /usr/local/go/bin/go ;;
    ports-windows)
      mingw
      programs need lld-19
      need Wine 'wine, wine64' program wine ;;
    ports-arm64) arm aarch64-linux-gnu qemu-aarch64 ;;
    ports-armhf) arm arm-linux-gnueabihf qemu-arm ;;
    ports-libc++)
      clang_19
      need libc++ 'libc++-19-dev, libc++abi-19-dev' with_clang -stdlib=libc++ header cxxabi.h ;;
    ports-macos | ports-gcc | ports-conan | ports-pip) python_development ;;
    ports-browser)
      product
      need xz xz-utils program xz ;;
    ports-container) programs need buildah debootstrap ;;
    ports-debian12 | ports-debian13) programs need debootstrap ;;
    *) printf 'usage: tools/setup.sh build|package|docs|test|test-all|check|sanitize|bench\n' >&2; exit 2 ;;
  esac
}

# ---- Checks

# program NAME...: one of them is on the PATH.
program() { command -v "$@"; }

# version MINIMUM PROGRAM
version() { [[ $("$2" --version) =~ [0-9]+(\.[0-9]+)+ ]] && printf '%s\n' "$1" "${BASH_REMATCH[0]}" | sort -CV; }

# header FILE [CONDITION]: the compiler finds the file, and its macros meet the condition.
header() {
  local command prefixes prefix
  read -ra command <<<"${CXX:-c++} ${CXXFLAGS:-}"
  IFS=: read -ra prefixes <<<"${CMAKE_PREFIX_PATH:-}"
  for prefix in "${prefixes[@]}"; do command+=(-isystem "$prefix/include"); done
  printf '%s\n' "${2:+#include <$1>}" "#if !(${2:-__has_include(<$1>)})" '#error' '#endif' |
    "${command[@]}" -std=c++20 -E -xc++ -
}

# with_clang FLAGS CHECK...
with_clang() { CXX="clang++-19 $1" "${@:2}"; }

# ---- Installing

needed=() wanted=() packages=()
need() { "${@:3}" >/dev/null 2>&1 || { needed+=("$1"); packages+=("$2"); }; }
want() { "${@:3}" >/dev/null 2>&1 || { wanted+=("$1"); packages+=("$2"); }; }

# programs need|want NAME...: for programs whose packages have their names.
programs() {
  local name
  for name in "${@:2}"; do "$1" "$name" "$name" program "$name"; done
}

install_packages() {
  local apt=(env DEBIAN_FRONTEND=noninteractive apt-get -y -q) satisfy=(satisfy --no-install-recommends "${packages[@]}") log list
  printf -v list '%s, ' "${packages[@]}"
  if [ "$(id -u)" -ne 0 ]; then
    if ! program sudo >/dev/null; then
      printf "setup: there is no sudo, so run this as root: apt-get satisfy '%s'\n" "${list%, }" >&2
      return
    fi
    apt=(sudo "${apt[@]}")
  fi
  printf 'setup: installing %s\n' "${list%, }"
  # The package lists may be old or absent. They are refreshed only if installing fails without that.
  "${apt[@]}" "${satisfy[@]}" >/dev/null 2>&1 ||
    log=$("${apt[@]}" update 2>&1; "${apt[@]}" "${satisfy[@]}" 2>&1) ||
    printf 'setup: apt failed:\n%s\n' "$(tail -n 15 <<<"$log")" >&2
}

# provide COMMAND...: runs the command's checks, installs what is missing, and checks again.
provide() {
  needed=() wanted=() packages=()
  "$@"
  if [ ${#packages[@]} -gt 0 ] && program apt-get >/dev/null; then
    install_packages
    hash -r
    needed=() wanted=() packages=()
    "$@"
  fi
  if [ ${#wanted[@]} -gt 0 ]; then
    printf 'setup: these are missing, so the tests that use them will fail:\n' >&2
    printf '  %s\n' "${wanted[@]}" >&2
  fi
  if [ ${#needed[@]} -gt 0 ]; then
    printf 'setup: install these (libraries with their headers), then try again:\n' >&2
    printf '  %s\n' "${needed[@]}" >&2
    exit 1
  fi
}

# Rejects an unknown target before anything is installed.
(need() { :; }; want() { :; }; target "${1:-}")
# The checks for libraries use the compiler.
provide compiler
provide target "$1"
