#!/usr/bin/env bash
# bench/lib/build_cpp.sh JOB [BUILD [OUT]]: builds the CMake project bench/JOB as a user would, against
# an installed copy of the library in BUILD (build/release). The result is in OUT (build/bench/JOB).
set -euo pipefail
out=$(realpath -m "${3:-build/bench/$1}")
cmake --install "${2:-build/release}" --component library --prefix "$out/prefix" >/dev/null
cmake -S "bench/$1" -B "$out" -G Ninja -D CMAKE_BUILD_TYPE=Release -D CMAKE_PREFIX_PATH="$out/prefix" >/dev/null
cmake --build "$out" >&2
