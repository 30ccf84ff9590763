#!/usr/bin/env bash
# The compile check of `make check`: the code for other platforms, without their libraries or emulators.
set -euo pipefail
cd "$(dirname "$0")/../.."
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
ln -s /usr/include/boost "$scratch/"
flags=(-std=c++20 -Iinclude -Isrc -isystem "$scratch" -Wall -Wextra -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast
       -Wno-missing-field-initializers -Werror)

# Writes one unit of the given sources, and prints its name.
unit() {
  printf '#include "%s"\n' "${@:2}" >"$scratch/$1.cpp"
  printf '%s\n' "$scratch/$1.cpp"
}

windows() {
  local compiler=(x86_64-w64-mingw32-g++-posix "${flags[@]}" -fsyntax-only -I. -D_WIN32_WINNT=0x0A00)
  "${compiler[@]}" -DWIN32_LEAN_AND_MEAN "$(unit windows apps/syncline/linux_only.cpp src/adapters/*/*_windows.cpp)"
  "${compiler[@]}" tests/ports/beside_macros.cpp
}

macos() {
  ZIG_GLOBAL_CACHE_DIR=$scratch ZIG_LOCAL_CACHE_DIR=$scratch build/python/bin/python -m ziglang c++ -target aarch64-macos.13.3 "${flags[@]}" -I. -g0 \
    -c -o "$scratch/macos.o" "$(unit macos src/adapters/*/*_posix.cpp src/adapters/os/macos.cpp)"
}

windows &
macos
wait $!
