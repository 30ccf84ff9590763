#!/usr/bin/env bash
# bench/writes/run.sh [--baseline CHECKOUT] [--current CHECKOUT] [--rounds N]
#   [--parts js,hub,cpp,memory] [--jobs field,frame,transaction,record]
# Compiles and runs the benchmark of accepted writes.
set -euo pipefail
cd "$(dirname "$0")/../.."
node_modules/.bin/tsc --project bench/writes
exec node bench/writes/dist/run.js "$@"
