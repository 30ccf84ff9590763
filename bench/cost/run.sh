#!/usr/bin/env bash
# bench/cost/run.sh [--rounds N] [--columns NAME...]: runs the cost table for C++ and Python, and writes build/bench/cost.md.
set -euo pipefail
cd "$(dirname "$0")/../.."

out=$PWD/build/bench/cost
packaging/wheel.sh build/release
cmake -S bench/cost -B "$out" -G Ninja -D CMAKE_BUILD_TYPE=Release -D CMAKE_PREFIX_PATH="$PWD/build/release/python/prefix" >/dev/null
cmake --build "$out" >&2
export PYTHONPATH=build/release/python/site PYTHONDONTWRITEBYTECODE=1
table() { build/python/bin/python bench/cost/run.py build/release/syncline "$@"; }
{
  table C++ "$out/user" "$@"
  table Python build/python/bin/python bench/cost/user.py "$@"
} | tee "$out.md"
