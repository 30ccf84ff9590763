#!/usr/bin/env bash
# bench/applications/run.sh [--rounds N] [--jobs files,deletions,thumbnails,lists,sidebar] [--syncline PATH]: compiles and runs the benchmark of files and live lists.
set -euo pipefail
cd "$(dirname "$0")/../.."
node_modules/.bin/tsc --project bench/applications
exec node bench/applications/dist/applications/run.js "$@"
