#!/usr/bin/env bash
# bench/partial/run.sh [--rounds N] [--syncline PATH] [--baseline PATH]: compiles and runs the benchmark of partial copies.
set -euo pipefail
cd "$(dirname "$0")/../.."
node_modules/.bin/tsc --project bench/partial
exec node bench/partial/dist/run.js "$@"
