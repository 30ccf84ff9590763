#!/usr/bin/env bash
# Builds the package @syncline/peer in build/browser-peer, and its tarball in build/packages.
# `make browser-peer` first installs what this needs.
#
# The download is what a user waits for, and -Oz runs about as fast as -Os. SYNCLINE_PEER_OPTIMIZE=-O1 in the
# environment builds a larger module sooner, for tests.
set -euo pipefail
cd -P "$(dirname "$0")/../.."
deps=$PWD/build/ports/browser/deps tree=build/ports/browser/tree package=build/browser-peer
# The tests take 77 for a skip.
[ -f "$deps.done" ] || { echo "Emscripten is not installed: run make browser-peer" >&2; exit 77; }

with_emscripten() { PATH=$deps/emscripten/bin:$PATH CONDA_PREFIX=$deps/emscripten EM_BINARYEN_ROOT=$deps/binaryen "$@"; }
with_emscripten emcmake cmake -S . -B "$tree" -G Ninja -D CMAKE_BUILD_TYPE=MinSizeRel -D SYNCLINE_LIBRARY_SOURCES="$deps" \
  -D SYNCLINE_PRECOMPILED=ON -D SYNCLINE_PEER_OPTIMIZE="${SYNCLINE_PEER_OPTIMIZE:--Oz}" >/dev/null
with_emscripten cmake --build "$tree" --target core -j "${CMAKE_BUILD_PARALLEL_LEVEL:-$(nproc)}" -- -k 0

rm -rf "$package"
node_modules/.bin/tsc --project clients/peer --outDir "$package"
cp "$tree"/clients/peer/core.{js,wasm} clients/peer/{package.json,README.md} LICENSE "$package"
tail -v -n +1 "$deps"/{libsodium/LICENSE,lz4/lib/LICENSE,libzstd/LICENSE} | sed "s|$deps/||" >"$package/LICENSES-BUNDLED"
mkdir -p build/packages
npm pack --silent "./$package" --pack-destination build/packages
