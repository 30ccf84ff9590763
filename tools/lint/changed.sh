#!/usr/bin/env bash
# tools/lint/changed.sh [PATH...]: prints the files that have changed since the commit in base.txt, or all below these paths.
set -euo pipefail
cd "$(dirname "$0")/../.."
[ $# -eq 0 ] || exec git ls-files -- "$@"
base=$(grep -v '^#' tools/lint/base.txt)
git cat-file -e "$base^{commit}" 2>/dev/null ||
  { printf 'check: this clone lacks the commit %s: run git fetch --unshallow\n' "$base" >&2; exit 1; }
git diff --name-only --diff-filter=d "$base" --
