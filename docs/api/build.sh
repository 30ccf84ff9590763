#!/usr/bin/env bash
# docs/api/build.sh OUTPUT_DIR: generates the API references into OUTPUT_DIR/cpp and OUTPUT_DIR/javascript.
set -euo pipefail
[ $# -eq 1 ] || { printf 'usage: %s OUTPUT_DIR\n' "$0" >&2; exit 2; }
mkdir -p "$1"
output=$(realpath "$1")
cd "$(dirname "$0")/../.."

rm -rf "$output/cpp"
version=$(sed -n 's/^project(Syncline VERSION \([0-9.]*\).*/\1/p' CMakeLists.txt)
SYNCLINE_DOCS=$output SYNCLINE_VERSION=$version doxygen docs/api/Doxyfile
node_modules/.bin/typedoc --options docs/api/typedoc.json --out "$output/javascript"

printf '%s\n' "$output"/{cpp,javascript}/index.html
