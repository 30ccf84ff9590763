#!/usr/bin/env bash
# Prints a regular expression for the tests of the groups in groups.txt whose paths have not changed, and names them on stderr.
set -euo pipefail -o noglob
cd "$(dirname "$0")/.."
patterns=()
while read -r name pattern paths; do
  # shellcheck disable=SC2086
  changed=$(tools/changed_files.sh $paths tests/e2e/support tests/support)
  [ -z "$changed" ] || continue
  printf 'ci: leaving out the group "%s", whose paths have not changed\n' "$name" >&2
  patterns+=("$pattern")
done < <(grep -v '^#' .ci/groups.txt)
(IFS='|' && echo "${patterns[*]}")
