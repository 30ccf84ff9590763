#!/usr/bin/env bash
# tools/changed_files.sh [PATH...]: prints the files below these paths that differ from the commit in .ci/base.txt.
set -euo pipefail
cd "$(dirname "$0")/.."
base=$(grep -v '^#' .ci/base.txt)
git cat-file -e "$base^{commit}" 2>/dev/null ||
  { printf 'this clone lacks the commit %s of .ci/base.txt: name another, or run git fetch --unshallow\n' "$base" >&2; exit 1; }
git diff --name-only --no-renames "$base" -- "$@"
git ls-files --others --exclude-standard -- "$@"
