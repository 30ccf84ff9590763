#!/usr/bin/env bash
# bench/conditions/run.sh [--rounds N] [--syncline PATH]: compiles and runs the benchmark of conditional writes.
set -euo pipefail
cd "$(dirname "$0")/../.."
node_modules/.bin/tsc --project bench/conditions
exec node bench/conditions/dist/conditions/run.js "$@"
