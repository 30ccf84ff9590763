#!/usr/bin/env bash
# bench/hub/run.sh [OPTION...]: installs the other servers, compiles the hub benchmark and runs it.
# bench/README.md lists the options.
set -euo pipefail
cd "$(dirname "$0")/../.."
bench/hub/prepare.sh
# Up to 2,200 connections are open at a time.
ulimit -Sn "$(ulimit -Hn)"
exec node bench/hub/dist/run.js "$@"
