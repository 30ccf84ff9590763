#!/usr/bin/env bash
# bench/gossip/run.sh [--rounds N] [--syncline PATH] [--scale FACTOR]: compiles and runs the benchmark of peers.
set -euo pipefail
cd "$(dirname "$0")/../.."
node_modules/.bin/tsc --project bench/gossip
exec node bench/gossip/dist/run.js "$@"
