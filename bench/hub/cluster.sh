#!/usr/bin/env bash
# bench/hub/cluster.sh [--rounds N] [--syncline PATH]: the cluster benchmark (bench/README.md).
set -euo pipefail
cd "$(dirname "$0")/../.."
bench/hub/prepare.sh
nats=$(tools/nats_server.sh)
redis=$(command -v redis-server || tools/debian_server.sh redis-server redis-tools)
PATH=${redis%/*}:$PATH
ulimit -Sn "$(ulimit -Hn)"
exec node bench/hub/dist/cluster.js --nats "$nats" "$@"
