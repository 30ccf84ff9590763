#!/usr/bin/env bash
# bench/api/run.sh [--rounds N] [PART_OF_A_TITLE]: builds and runs the benchmark of the public C++ API.
set -euo pipefail
cd "$(dirname "$0")/../.."

rounds=7
if [ "${1:-}" = --rounds ]; then
  rounds=${2:?--rounds needs a number}
  shift 2
fi
out=$PWD/build/bench/api
cmake --install build/release --component library --prefix "$out/prefix" >/dev/null
cmake -S bench/api -B "$out" -G Ninja -D CMAKE_BUILD_TYPE=Release -D CMAKE_PREFIX_PATH="$out/prefix" >/dev/null
cmake --build "$out" >&2

data=$(mktemp -d)
build/release/syncline hub --listen 127.0.0.1:0 --data "$data/hub" 2>"$data/log" &
hub=$!
trap 'kill "$hub"; wait; rm -rf "$data"' EXIT
until address=$(grep -oP -m 1 'listening on \K\S+:[0-9]+' "$data/log"); do
  kill -0 "$hub"
  sleep 0.1
done
"$out/api" "ws://$address" "$rounds" "$@"
printf '\nMedians of %s alternating rounds. Times are CPU times, except for the read during a load.\n' "$rounds"
