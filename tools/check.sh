#!/usr/bin/env bash
# tools/check.sh: format, layers and lint. `tools/check.sh fix` reformats instead of complaining.
set -euo pipefail
cd "$(dirname "$0")/.."
mapfile -t cpp < <(git ls-files '*.cpp' '*.hpp')

if [ "${1:-}" = fix ]; then
  clang-format-19 -i "${cpp[@]}"
  exit
fi

echo "check: format"
clang-format-19 --dry-run -Werror "${cpp[@]}"

echo "check: layers"
cmake -P tests/tidy/check_layers.cmake

echo "check: lint"
cmake --preset tidy >/dev/null
# The units as they are compiled, several sources in each: their headers are read once.
node -p 'require("./build/tidy/compile_commands.json").map((unit) => unit.file).filter((file) => /[.]c(xx|pp)$/.test(file)).join("\n")' |
  xargs -P "$(nproc)" -n 1 clang-tidy-19 -p build/tidy --quiet --warnings-as-errors='*' 2> >(grep -v 'warnings generated' >&2 || true)

echo "check: lint of JavaScript and TypeScript"
git ls-files -z '*.js' '*.mjs' '*.cjs' '*.jsx' '*.ts' '*.mts' '*.tsx' |
  xargs -0 node_modules/.bin/eslint --max-warnings 0 --no-warn-ignored

echo "check: types of the TypeScript sources"
npm run --silent typecheck --workspaces --if-present
