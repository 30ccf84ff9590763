#!/usr/bin/env bash
# Installs the packages of bench/hub and compiles its TypeScript.
set -euo pipefail
cd "$(dirname "$0")/../.."
if [ "$(node -p 'parseInt(process.versions.node)')" -lt 20 ]; then
  printf 'bench: Node %s is too old for Hocuspocus and better-sqlite3: install Node 20 or later\n' "$(node --version)" >&2
  exit 1
fi
stamp=bench/hub/node_modules/.installed
if ! cmp -s bench/hub/package-lock.json "$stamp"; then
  printf 'bench: installing the other servers; compiling better-sqlite3 takes a few minutes\n' >&2
  npm ci --prefix bench/hub --ignore-scripts --loglevel=error >&2
  # With the headers of the installed Node, so that nothing but npm packages is downloaded.
  npm_config_nodedir=$(node -p 'path.resolve(process.execPath, "../..")') npm_config_build_from_source=true \
    npm rebuild --prefix bench/hub --loglevel=error better-sqlite3 >&2
  cp bench/hub/package-lock.json "$stamp"
fi
bench/hub/node_modules/.bin/tsc --project bench/hub
