#!/usr/bin/env bash
# bench/client/run.sh [OPTIONS]: the cost of the JavaScript client beside plain Yjs. README.md has the options.
set -euo pipefail
cd "$(dirname "$0")/../.."
mkdir -p bench/client/dist
out=$(mktemp -d bench/client/dist/run.XXXXXX)
trap 'rm -r "$out"' EXIT
node_modules/.bin/esbuild bench/client/run.ts --bundle --platform=node --format=esm --packages=external --log-level=error --outdir="$out"
# shellcheck disable=SC2086 # NODE_FLAGS may hold several
node --expose-gc --max-old-space-size=4096 ${NODE_FLAGS:-} "$out/run.js" "$@"
