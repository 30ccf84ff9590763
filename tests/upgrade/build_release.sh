#!/usr/bin/env bash
# Builds the command and the JavaScript client of a release from the git history, in build/releases/COMMIT.
# A finished build is kept, so later calls do nothing.
#
#   tests/upgrade/build_release.sh COMMIT
set -euo pipefail
cd "$(dirname "$0")/../.."
commit=${1:?usage: $0 COMMIT}
folder=$PWD/build/releases/$commit
[ ! -x "$folder/syncline" ] || exit 0

git cat-file -e "$commit^{commit}" 2>/dev/null ||
  { printf 'upgrade: this clone lacks the commit %s: run git fetch --unshallow\n' "$commit" >&2; exit 1; }
mkdir -p "$folder/source"
git archive "$commit" | tar -x -C "$folder/source"

# The client finds its dependencies, and so the tests' copy of Yjs, in this checkout's node_modules.
node_modules/.bin/tsc -p "$folder/source/clients/js" --noCheck --outDir "$folder/client"
cp "$folder/source/clients/js/package.json" "$folder/client/"

cmake -S "$folder/source" --preset release --log-level=WARNING -D SYNCLINE_OPTIMIZE=-O0 -D SYNCLINE_WERROR=OFF \
  -D SYNCLINE_WEB_DIST= >/dev/null
cmake --build "$folder/source/build/release" --target syncline_command -j "$(nproc)"
mv "$folder/source/build/release/syncline" "$folder/"
rm -rf "$folder/source"
