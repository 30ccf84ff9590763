#!/usr/bin/env bash
# tools/changed_files.sh [PATH...]: prints the files below these paths that differ from the commit in .ci/base.txt.
# BASE_FILE names another such file.
set -euo pipefail
cd "$(dirname "$0")/.."
file=${BASE_FILE:-.ci/base.txt}
base=$(grep -v '^#' "$file")
git cat-file -e "$base^{commit}" 2>/dev/null ||
  { printf 'this clone lacks the commit %s of %s: name another, or run git fetch --unshallow\n' "$base" "$file" >&2; exit 1; }
git diff --name-only --no-renames "$base" -- "$@"
git ls-files --others --exclude-standard -- "$@"
