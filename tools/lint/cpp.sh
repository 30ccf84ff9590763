#!/usr/bin/env bash
# Runs clang-tidy over C++ files, except those in tools/lint/exempt.txt and the release checks.
#
#   tools/lint/cpp.sh           the files that have changed since the commit in .ci/base.txt
#   tools/lint/cpp.sh PATH...   all files below these paths
#
# Most of clang-tidy's time goes into headers. So it reads the unity build's units, which have several sources each,
# after the other sources have been cut out of them, and with precompiled headers. Unlike version 19, version 22 does
# not run its checks on system headers.
# build/tidy is never compiled, and CMake restores its units. A unit that has passed before is skipped.
set -euo pipefail
cd -P "$(dirname "$0")/../.."

if [ $# -gt 0 ]; then chosen=$(git ls-files -- "$@"); else chosen=$(tools/changed_files.sh); fi
declare -A pending=()  # the files to lint that no job covers yet
while read -r file; do [ ! -e "$file" ] || pending[$PWD/$file]=1; done \
  < <(grep -E '\.[ch]pp$' <<<"$chosen" | grep -v '^tests/release/.*/' | grep -vxFf tools/lint/exempt.txt)
if [ ${#pending[@]} -eq 0 ]; then
  [ $# -gt 0 ] || exit 0
  echo "lint: no C++ file to lint in: $*" >&2
  exit 2
fi

cmake --preset tidy -D SYNCLINE_TESTS=ON -D SYNCLINE_FUZZ=ON -D SYNCLINE_WERROR=ON >/dev/null

jobs=()    # one line for each run of clang-tidy: its precompiled header or `none`, its file and its flags
sources=() # the sources that these runs read
cover() { sources+=("$1"); unset 'pending[$1]'; }

precompile() {
  clang++-22 -std=c++20 -xc++-header -fpch-instantiate-templates -w -Iinclude "${@:2}" cmake/precompiled.hpp \
    -MD -MF "build/tidy/$1.d" -o "build/tidy/$1.pch"
}
precompile product &
product=$!
precompile tests -DGTEST_HAS_PTHREAD=1 -include gtest/gtest.h -include random
wait "$product"

while read -r unit flags; do
  if [[ $unit == "$PWD"/build/tidy/*/Unity/* || $unit == "$PWD"/build/tidy/units/* ]]; then
    includes=()
    while read -r source; do
      if [ -n "${pending[$source]:-}" ]; then includes+=("$source"); cover "$source"; fi
    done < <(sed -n 's/^#include "\(.*\)"$/\1/p' "$unit")
    [ ${#includes[@]} -gt 0 ] || continue
    printf '#include "%s"\n' "${includes[@]}" >"$unit"
  else
    [ -n "${pending[$unit]:-}" ] || continue
    cover "$unit"
  fi
  if [[ $unit == "$PWD"/*tests/* ]]; then kind=tests; else kind=product; fi
  jobs+=("$kind ${unit#"$PWD/"} $flags")
done < <(jq -r '.[] | .file + (.command | sub("^[^ ]+"; "") | sub(" +-o .*"; ""))' build/tidy/compile_commands.json)

# Sources of stand-alone projects, such as the examples, and then the headers that no linted source includes.
qt="-fPIC $(pkg-config --cflags Qt6Widgets Qt6Test | sed -E 's/(^| )-I/\1-isystem /g' | xargs)"
alone() { jobs+=("none ${1#"$PWD/"} -xc++ -std=c++20 -Iinclude -Isrc -Iapps/syncline -Itests $qt"); }

# The Python extension, as one unit.
extension=()
for file in "${!pending[@]}"; do
  if [[ $file == "$PWD"/clients/python/* ]]; then extension+=("$file"); cover "$file"; fi
done
if [ ${#extension[@]} -gt 0 ]; then
  printf '#include "%s"\n' "${extension[@]}" | sort >build/tidy/python.cpp
  python=$(build/python/bin/python -c 'import nanobind, sysconfig
print("-isystem", nanobind.include_dir(), "-isystem", sysconfig.get_path("include"))')
  jobs+=("none build/tidy/python.cpp -std=c++20 -Iinclude -Isrc -DSYNCLINE_PYTHON_VERSION=0 $python")
fi

# The code for other platforms, as one unit for each.
foreign() {
  local name=$1 pattern=$2 files=() file
  for file in "${!pending[@]}"; do
    if [[ $file =~ $pattern ]]; then files+=("$file"); cover "$file"; fi
  done
  [ ${#files[@]} -gt 0 ] || return 0
  printf '#include "%s"\n' "${files[@]}" | sort >"build/tidy/$name.cpp"
  jobs+=("none build/tidy/$name.cpp -std=c++20 -Iinclude -Isrc ${*:3}")
}
mkdir -p build/tidy/boost
ln -sfn /usr/include/boost build/tidy/boost/
foreign windows '_windows\.cpp$|/os/windows\.hpp$' --target=x86_64-w64-mingw32 -D_WIN32_WINNT=0x0A00 -DWIN32_LEAN_AND_MEAN \
  -DBOOST_ASIO_NO_DEPRECATED -isystem build/tidy/boost
# With the headers of macOS, and the definitions that zig passes to its libc++.
zig=$(build/python/bin/python -m ziglang c++ -target aarch64-macos.13.3 -v -E -xc++ /dev/null 2>&1 |
  grep -oE -- '-isystem [^ ]+/(libcxx/include|any-darwin-any)|-D _LIBCPP[^ ]+' |
  sed '/darwin/s/-isystem/-idirafter/' | xargs)
foreign macos '/os/macos\.cpp$' --target=arm64-apple-macos13.3 -nostdlibinc "$zig"
browser='/clients/peer/native/(event_loop|module|page_network)\.[ch]pp$'
if sysroot=$(compgen -G 'build/ports/browser/deps/emscripten/lib/emscripten-*/cache/sysroot'); then
  foreign browser "$browser" --target=wasm32-unknown-emscripten -fwasm-exceptions "--sysroot=$sysroot" \
    -isystem "$sysroot/include/c++/v1" -isystem "$sysroot/include/compat"
else
  echo "lint: leaving out the WebAssembly module, because Emscripten is not installed" >&2
  for file in "${!pending[@]}"; do [[ ! $file =~ $browser ]] || unset 'pending[$file]'; done
fi

headers=()
for file in "${!pending[@]}"; do
  if [[ $file == *.cpp ]]; then alone "$file"; cover "$file"; else headers+=("$file"); fi
done
for header in "${headers[@]}"; do
  folder=${header%/*}
  grep -qE "^#include [\"<](.*${folder##*/}/)?${header##*/}[\">]" "${sources[@]}" "${headers[@]}" || alone "$header"
done

[ ${#jobs[@]} -gt 0 ] || exit 0
exempt_headers=$(grep '\.hpp$' tools/lint/exempt.txt | paste -sd '|')
clang-tidy-22 --version | grep -v 'Host CPU' >build/tidy/version
configuration="build/tidy/version tools/lint/cpp.sh $(git ls-files --cached --others --exclude-standard '*.clang-tidy')"

lint() {
  local header=$1 file=$2 flags=("${@:3}") inputs
  inputs=$(clang++-22 "${flags[@]}" -w -M "$file") || return 1
  if [ "$header" != none ]; then
    inputs+=" $(<"build/tidy/$header.d")"
    # The units differ in flags that do not affect these headers.
    flags+=(-Xclang -fno-validate-pch -include-pch "$PWD/build/tidy/$header.pch")
  fi
  build/python/bin/python tools/skip_passed.py clang-tidy-22 --quiet --warnings-as-errors='*' --header-filter='.*' \
    --exclude-header-filter="(^|/)($exempt_headers)\$" "$file" -- "${flags[@]}" <<<"$inputs $configuration"
}
export -f lint
export exempt_headers configuration
printf '%s\n' "${jobs[@]}" | xargs -P "$(nproc)" -L 1 bash -c 'lint "$@"' lint 2> >(grep -v 'warnings\? generated' >&2 || true)
