#!/usr/bin/env bash
# Installs what Syncline is built and tested with, on Debian 12. Does nothing, and needs no network, where all is there.
#
#   tools/setup.sh build   what `make build` and `make demo` need
#   tools/setup.sh package that, and what `make package` needs
#   tools/setup.sh docs    what `make build` and `make docs` need
#   tools/setup.sh test    all of those, and what `make test`, `make check` and `make soak` need
#   tools/setup.sh bench   what `make build` needs, and all npm packages, the rivals of `make bench` among them
#   tools/setup.sh ports-TARGET   the Debian packages of one target of `make ports` (tools/ports/setup.sh)
set -euo pipefail
cd "$(dirname "$0")/.."

build_packages=(g++ cmake ninja-build libboost1.81-dev libsqlite3-dev libssl-dev libcli11-dev zlib1g-dev
                liblz4-dev libzstd-dev libsodium-dev libnats-dev libcurl4-openssl-dev
                libcmark-gfm-dev libcmark-gfm-extensions-dev)
python_packages=(python3-dev python3-venv)
package_packages=(dpkg-dev "${python_packages[@]}")
docs_packages=(doxygen)
test_packages=(ccache mold libgtest-dev librapidcheck-dev clang-19 lld-19 clang-format-19
               clang-22 clang-tidy-22 libclang-rt-19-dev chromium openssl procps valgrind curl jq git pkg-config
               nlohmann-json3-dev qt6-base-dev nginx iproute2 g++-mingw-w64-x86-64-posix)

fail() { printf 'setup: %s\n' "$*" >&2; exit 1; }

case "${1:-}" in
  build) packages=("${build_packages[@]}") ;;
  package) packages=("${build_packages[@]}" "${package_packages[@]}") ;;
  docs) packages=("${build_packages[@]}" "${docs_packages[@]}") ;;
  test) packages=("${build_packages[@]}" "${package_packages[@]}" "${docs_packages[@]}" "${test_packages[@]}") ;;
  bench) packages=("${build_packages[@]}" "${python_packages[@]}" chromium redis-server) ;;
  ports-windows) packages=(g++-mingw-w64-x86-64-posix wine64 wine lld-19) ;;
  ports-arm64) packages=(g++-aarch64-linux-gnu qemu-user) ;;
  ports-armhf) packages=(g++-arm-linux-gnueabihf qemu-user) ;;
  ports-libc++) packages=(libc++-19-dev libc++abi-19-dev) ;;
  ports-macos | ports-gcc | ports-conan | ports-pip) packages=("${python_packages[@]}") ;;
  *) printf 'usage: %s build|package|docs|test|bench\n' "$0" >&2; exit 2 ;;
esac
# Node may come from elsewhere, and Debian's npm cannot be installed beside it: ask the path, not dpkg.
command -v node >/dev/null || packages+=(nodejs)
command -v npm >/dev/null || packages+=(npm)

# The cluster tests need a newer NATS server than Debian's. Its build takes minutes, so it runs
# beside the rest, on idle cores, and the tests wait for it.
if [ "$1" = test ]; then nice -n 19 tools/nats_server.sh </dev/null >/dev/null 2>&1 & fi

missing=()
for package in "${packages[@]}"; do
  [ "$(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null)" = installed ] || missing+=("$package")
done

if [ ${#missing[@]} -gt 0 ]; then
  command -v apt-get >/dev/null ||
    fail "no apt-get here; install by your own means, then run this again: ${missing[*]}"
  as_root=()
  if [ "$(id -u)" -ne 0 ]; then
    command -v sudo >/dev/null || fail "needs root or sudo to install: ${missing[*]}"
    as_root=(sudo)
  fi
  printf 'setup: installing %s\n' "${missing[*]}"
  install=("${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends)
  log=$(mktemp)
  trap 'rm -f "$log"' EXIT
  # The package lists may be old or absent: refresh them only where installing without that fails.
  if ! "${install[@]}" "${missing[@]}" >"$log" 2>&1; then
    if ! { "${as_root[@]}" apt-get update -q && "${install[@]}" "${missing[@]}"; } >"$log" 2>&1; then
      tail -n 15 "$log" >&2
      fail "apt could not install: ${missing[*]} (is this Debian 12, and is its package mirror reachable?)"
    fi
  fi
fi

[[ $1 != ports-* ]] || exit 0

# A test checks that hubs reject Debian's NATS server, and says so if this fails.
if [ "$1" = test ]; then tools/nats_server.sh --old >/dev/null 2>&1 || true; fi

node_major=$(node -p 'process.versions.node.split(".")[0]')
[ "$node_major" -ge 18 ] || fail "node $(node --version) is too old: 18 or newer is needed to build the demo page"

# python_requirements FILE STAMP
python_requirements() {
  ! cmp -s "$1" "build/python/$2" || return 0
  printf 'setup: installing %s\n' "$1"
  { python3 -m venv build/python && build/python/bin/pip install -q --disable-pip-version-check -r "$1"; } >&2 ||
    fail "pip could not install $1 (is PyPI reachable?)"
  cp "$1" "build/python/$2"
}
# What builds, checks and tests the Python client, and pycrdt.
if [[ $1 =~ ^(package|test|bench)$ ]]; then python_requirements tests/requirements.txt .installed; fi
# zig, which has the headers of macOS.
if [ "$1" = test ]; then python_requirements tests/ports/requirements.txt .installed-ports; fi

# The stock Scuttlebutt peers have a lock file of their own.
ssb_stamp=tests/ssb/node_modules/.installed
if { [ "$1" = test ] || [ "$1" = bench ]; } && ! cmp -s tests/ssb/package-lock.json "$ssb_stamp"; then
  printf 'setup: installing stock Scuttlebutt peers\n'
  npm ci --prefix tests/ssb --ignore-scripts --loglevel=error >&2 ||
    fail "npm ci failed in tests/ssb (is the npm registry reachable?)"
  cp tests/ssb/package-lock.json "$ssb_stamp"
fi

# npm packages, by the lock file; again only when it changed. The demo needs no test tools.
workspaces=(--workspace clients/js --workspace web --workspace examples/browser_editor --workspace examples/todo)
stamps=(node_modules/.syncline-build node_modules/.syncline-test node_modules/.syncline-bench)
if [ "$1" != build ] && [ "$1" != package ]; then
  workspaces+=(--workspace tests/e2e --workspace tests/editors --workspace tests/ledger --workspace tests/docs
               --workspace tools/lint --workspace docs/api)
  stamps=("${stamps[@]:1}")
fi
if [ "$1" = bench ]; then
  workspaces+=(--workspace bench)
  stamps=("${stamps[@]:1}")
fi
for stamp in "${stamps[@]}"; do
  if [ -f "$stamp" ] && cmp -s package-lock.json "$stamp"; then exit 0; fi
done
printf 'setup: installing npm packages\n'
npm ci --ignore-scripts --no-audit --no-fund --loglevel=error "${workspaces[@]}" --include-workspace-root >&2 ||
  fail "npm ci failed (is the npm registry reachable?)"
rm -f node_modules/.syncline-*
cp package-lock.json "${stamps[0]}"
