#!/usr/bin/env bash
# tools/cached_compile.sh CCACHE BASE_DIR COMPILER ARGUMENT…: the compiler launcher.
#
# It runs ccache so that all clones share their objects, with and without -Werror. Paths count from BASE_DIR.
set -euo pipefail
ccache=$1 base=$2
shift 2
# Huge pages for the heap save a compiler up to a tenth of its time.
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1

command=() output='' previous='' is_strict=false is_header=false
for argument; do
  if [ "$previous" = -o ]; then output=$argument; fi
  if [ "$argument" = c++-header ]; then is_header=true; fi
  if [ "$argument" = -Werror ]; then
    is_strict=true
  elif [[ $previous == -Xclang && $argument == */cmake_pch.hxx ]]; then
    # Drops `-Xclang -include -Xclang HEADER`. It repeats -include-pch, and ccache would hash its absolute path.
    command=("${command[@]:0:${#command[@]}-3}")
  else
    command+=("$argument")
  fi
  previous=$argument
done

# A precompiled header holds absolute paths, so each clone builds its own. ccache identifies it by OUTPUT.sum.
if $is_header; then
  "$@"
  # The dependency file lists every header in it.
  sed '1s/^[^:]*://; s/\\$//' "$output.d" | xargs printf '%s\n' | grep -v /cmake_pch | tr '\n' '\0' | xargs -0 cat |
    cmake -E sha256sum /dev/stdin >"$output.sum"
  exit
fi

export CCACHE_BASEDIR=$base CCACHE_SLOPPINESS=pch_defines,time_macros CCACHE_PCH_EXTSUM=1
$is_strict || exec "$ccache" "${command[@]}"

# ccache repeats an object's warnings. If there are any, the compiler runs again with -Werror, and decides.
if messages=$("$ccache" "${command[@]}" 2>&1) && [ -z "$messages" ]; then exit; fi
rm -f "$output"
exec "$@"
