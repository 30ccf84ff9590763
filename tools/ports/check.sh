#!/usr/bin/env bash
# The compile check of `make check`: the code for other platforms, without their libraries or emulators.
set -euo pipefail
cd -P "$(dirname "$0")/../.."
scratch=build/port-check
rm -rf "$scratch"
mkdir -p "$scratch"
ln -s /usr/include/boost "$scratch/"
flags=(-std=c++20 -Iinclude -Isrc -isystem "$scratch" -Wall -Wextra -Wshadow -Wconversion -Wsign-conversion -Wold-style-cast
       -Wno-missing-field-initializers -Werror)

# Writes one unit of the given sources, and prints its name.
unit() {
  printf '#include "%s"\n' "${@:2}" >"$scratch/$1.cpp"
  printf '%s\n' "$scratch/$1.cpp"
}

windows() {
  local compiler=(x86_64-w64-mingw32-g++-posix "${flags[@]}" -I. -D_WIN32_WINNT=0x0A00 "$@") inputs
  inputs=$("${compiler[@]}" -M)
  build/python/bin/python tools/skip_passed.py "${compiler[@]}" -fsyntax-only <<<"$inputs $(command -v "${compiler[0]}")"
}

macos() {
  local compiler=(build/python/bin/python -m ziglang c++ -target aarch64-macos.13.3 "${flags[@]}" -I. -g0 "$@") inputs
  export ZIG_GLOBAL_CACHE_DIR=$scratch ZIG_LOCAL_CACHE_DIR=$scratch
  inputs=$("${compiler[@]}" -w -E -M)
  # The requirements hold zig's version.
  build/python/bin/python tools/skip_passed.py "${compiler[@]}" -c -o "$scratch/macos.o" <<<"$inputs tests/ports/requirements.txt"
}

{
  windows -DWIN32_LEAN_AND_MEAN "$(unit windows apps/syncline/linux_only.cpp src/adapters/*/*_windows.cpp)"
  windows tests/ports/beside_macros.cpp
  windows -DSYNCLINE_BUILDING_C "$(unit windows_c clients/c/*.cpp)"
  x86_64-w64-mingw32-gcc-posix -std=c99 -pedantic -Wall -Wextra -Werror -Iinclude -fsyntax-only examples/c/main.c
} &
macos "$(unit macos src/adapters/*/*_posix.cpp src/adapters/os/macos.cpp)"
macos -DSYNCLINE_BUILDING_C "$(unit macos_c clients/c/*.cpp)"
wait $!
