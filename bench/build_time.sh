#!/usr/bin/env bash
# bench/build_time.sh [COMMIT]: measures the CPU time of the cold build that `make build` does, for the working tree and
# for COMMIT (default: 2d07478, version 0.1.0), and prints the ratio.
#
# Each tree is copied to a temporary directory and built without a compiler cache. The two builds run at the same time,
# so both see the same load on the machine. The set-up (apt and npm downloads) is not measured.
set -euo pipefail
cd "$(dirname "$0")/.."
commit=${1:-2d07478}
git rev-parse --quiet --verify "$commit^{commit}" >/dev/null ||
  { printf 'build_time: "%s" is not a commit of this repository\n' "$commit" >&2; exit 2; }

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/base" "$work/current"
git archive "$commit" | tar -x -C "$work/base"
git ls-files -z --cached --others --exclude-standard | tar -c --null --ignore-failed-read -T - | tar -x -C "$work/current"
for tree in base current; do "$work/$tree/tools/setup.sh" build; done

# measure TREE: builds it, and writes the user and system seconds to TREE.time.
measure() {
  local TIMEFORMAT='%U %S' LC_ALL=C jobs=$((($(nproc) + 1) / 2))
  { time CCACHE_DISABLE=1 make -C "$work/$1" release JOBS=$jobs >"$work/$1.log" 2>&1; } 2>"$work/$1.time" ||
    { tail -n 30 "$work/$1.log" >&2; return 1; }
}

printf 'build_time: building %s and the working tree; this takes as long as two cold builds\n' "$commit" >&2
measure base &
base=$!
status=0
measure current || status=1
wait "$base" || status=1
[ "$status" -eq 0 ] || exit 1

awk -v commit="$commit" '{ seconds[NR] = $1 + $2 } END {
  printf "%-14s %6.0f CPU seconds\n%-14s %6.0f CPU seconds\n", commit, seconds[1], "working tree", seconds[2]
  printf "%-14s %6.2f\n", "ratio", seconds[2] / seconds[1]
}' "$work/base.time" "$work/current.time"
