#!/usr/bin/env bash
# tools/check.sh: format, layers and lint. `tools/check.sh fix` reformats instead of complaining.
set -euo pipefail
cd "$(dirname "$0")/.."
# The release checks keep the form in which they were written.
mapfile -t cpp < <(git ls-files '*.cpp' '*.hpp' '*.c' '*.h' ':!tests/release/*/*')
mapfile -t client < <(git ls-files 'clients/js/*.'{ts,cts,js,mjs} 'clients/peer/*.ts' | grep -vxFf tools/lint/exempt.txt)

if [ "${1:-}" = fix ]; then
  clang-format-19 -i "${cpp[@]}"
  build/python/bin/ruff format --quiet --no-cache clients/python
  node_modules/.bin/prettier --log-level warn --write "${client[@]}"
  exit
fi

echo "check: format"
clang-format-19 --dry-run -Werror "${cpp[@]}"
build/python/bin/ruff format --check --quiet --no-cache clients/python
node_modules/.bin/prettier --log-level warn --check "${client[@]}"

echo "check: layers"
cmake -P tests/tidy/check_layers.cmake
(cd clients/js && ../../node_modules/.bin/depcruise --config layers.config.js src)

echo "check: each changed source compiles alone"
tools/compile_alone.sh

echo "check: the code for Windows and macOS"
tools/ports/check.sh

echo "check: lint of the changed C++ files"
tools/lint/cpp.sh

echo "check: lint of JavaScript and TypeScript"
git ls-files -z '*.js' '*.mjs' '*.cjs' '*.jsx' '*.ts' '*.mts' '*.tsx' |
  xargs -0 node_modules/.bin/eslint --max-warnings 0 --no-warn-ignored

echo "check: lint of Python"
git ls-files -z '*.py' '*.pyi' ':!tests/release/*/*' ':!tests/unit/bus/golden/make_vectors.py' |
  xargs -0 build/python/bin/ruff check --quiet --no-cache

echo "check: types of the Python sources"
MYPYPATH=clients/python/src build/python/bin/mypy --config-file clients/python/pyproject.toml --cache-dir build/mypy \
  --no-error-summary clients/python/src clients/python/tests/typed_usage.py examples/python examples/kanban/bot.py tools/*.py \
  bench/drawing docs/site
MYPYPATH=clients/python/src:bench/lib build/python/bin/mypy --config-file clients/python/pyproject.toml --cache-dir build/mypy \
  --no-error-summary --follow-imports silent bench/kept
# Conan has no type information.
build/python/bin/mypy --strict --ignore-missing-imports --allow-subclassing-any --cache-dir build/mypy-conan \
  --no-error-summary packaging/conan/conanfile.py

echo "check: types of the TypeScript sources"
# The examples import the client as users do, so they need its declarations.
make --silent build/client_js.done
npm run --silent typecheck --workspaces --if-present
node_modules/.bin/tsc --project bench
node_modules/.bin/tsc --project clients/peer --noEmit
