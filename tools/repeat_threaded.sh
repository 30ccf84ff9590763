#!/usr/bin/env bash
# tools/repeat_threaded.sh BUILD_DIR [TIMES]: repeats each unit test that uses real threads, 100 times by default.
#
# Eight tests run for each core, beside a busy loop, so threads are preempted as on a busy machine.
set -euo pipefail
cd "$(dirname "$0")/.."
build=$1 times=${2:-100}

# Outside these two programs, such a test has `Thread` in its name. CommitPacer's run long, on virtual time.
python3 tools/select_tests.py "$build" '^unit_(adapters|syncline)$|^[A-Z]\w*\.\w*Thread'
while kill -0 $$ 2>/dev/null; do :; done &
SYNCLINE_SEEDS=3 tools/run_tests.sh "$build/selected" -j $((8 * $(nproc))) --repeat "until-fail:$times" -E "^CommitPacer[.]"
