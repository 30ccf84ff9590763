#!/usr/bin/env bash
# bench/game/run.sh [--baseline TREE] [OPTION...]: builds the players and runs the game-loop benchmark.
# TREE is a checkout of another version in which `make build` has run. bench/README.md lists the options.
set -euo pipefail
cd "$(dirname "$0")/../.."

# player NAME TREE: builds build/bench/game/NAME/player against the library of TREE, and installs its hub.
player() {
  local out=$PWD/build/bench/game/$1
  cmake --install "$2/build/release" --prefix "$out/prefix" >/dev/null
  bench/lib/build_cpp.sh game "$2/build/release" "$out"
}

player syncline .
baseline=()
if [ "${1:-}" = --baseline ]; then
  player baseline "${2:?--baseline needs the path of a built checkout}"
  baseline=(--baseline)
  shift 2
fi
bench/hub/prepare.sh
exec node bench/hub/dist/game.js "${baseline[@]}" "$@"
