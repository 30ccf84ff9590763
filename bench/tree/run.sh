#!/usr/bin/env bash
# bench/tree/run.sh [--rounds N]: builds and runs the benchmark of Tree, beside Loro's tree.
set -euo pipefail
cd "$(dirname "$0")/../.."

out=$PWD/build/bench/tree
cmake --install build/release --component library --prefix "$out/prefix" >/dev/null
cmake -S bench/tree -B "$out" -G Ninja -D CMAKE_BUILD_TYPE=Release -D CMAKE_PREFIX_PATH="$out/prefix" >/dev/null
cmake --build "$out" >&2
node_modules/.bin/tsc --project bench/tree
exec node --expose-gc bench/tree/dist/run.js --writer "$out/tree" "$@"
