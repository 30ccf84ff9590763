#!/usr/bin/env bash
# Compiles C++ sources one by one, without a unity build or a precompiled header, both of which hide a missing #include.
#
#   tools/compile_alone.sh           the sources that have changed since the commit in .ci/base.txt
#   tools/compile_alone.sh PATH...   all sources below these paths
#
# It only checks the syntax, and skips a source that has passed before.
set -euo pipefail
cd -P "$(dirname "$0")/.."

if [ $# -gt 0 ]; then sources=$(git ls-files -- "$@"); else sources=$(tools/changed_files.sh); fi
cmake --preset alone >/dev/null

# Prints a line for each source that a unity build may join with others: its path and its flags.
commands() {
  jq -r --arg root "$PWD/" '.[] | (.file | ltrimstr($root)) + (.command | sub("^[^ ]+"; "") | sub(" +-o .*"; ""))' \
    build/alone/compile_commands.json
  local python
  python=$(build/python/bin/python -c 'import nanobind, sysconfig
print("-isystem", nanobind.include_dir(), "-isystem", sysconfig.get_path("include"))')
  git ls-files 'clients/python/native/*.cpp' | sed "s|\$| -std=c++20 -Iinclude -Isrc -DSYNCLINE_PYTHON_VERSION='\"0\"' $python|"
}

compile() {
  local compiler=(clang++-19 "${@:2}" -w "$1") inputs
  inputs=$("${compiler[@]}" -M) &&
    build/python/bin/python tools/skip_passed.py "${compiler[@]}" -fsyntax-only <<<"$inputs"
}
export -f compile
commands | awk 'NR == FNR { chosen[$0]; next } $1 in chosen && !seen[$1]++' <(printf '%s\n' "$sources") - |
  xargs -r -P "$(nproc)" -L 1 bash -c 'compile "$@"' compile
