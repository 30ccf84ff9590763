#!/usr/bin/env bash
# tools/soak.sh [--from SEED] [--seeds N] [--minutes N] [--jobs N] [NAME…]: the randomized tests and the fuzzers, for long.
#
# Each fuzzer runs for --minutes (default 10) under AddressSanitizer and UBSan, each comparison with yjs for --seeds (default
# 10000), the object API's histories for as many under the sanitizers and ten times as many optimised, each kind of simulation
# for half of --minutes. Seeds begin at --from (default: SYNCLINE_FIRST_SEED, else a fresh one), which is printed.
# --jobs (default 1) at a time. NAME: only those whose name contains it; only what they need is built.
# What each printed stays in build/soak/NAME.log; at the end a line for each, and exit 1 where one failed.
set -euo pipefail
cd "$(dirname "$0")/.."
usage() {
  printf 'usage: make soak ARGS="[--from SEED] [--seeds N] [--minutes N] [--jobs N] [NAME…]"\n' >&2
  exit 2
}
from=${SYNCLINE_FIRST_SEED:-$((RANDOM * 32768 + RANDOM + 1))} seeds=10000 minutes=10 jobs=1 names=()
while [ $# -gt 0 ]; do
  case "$1" in
    --from | --seeds | --minutes | --jobs)
      [[ "${2:-}" =~ ^[1-9][0-9]*$ ]] || usage
      printf -v "${1#--}" %s "$2"
      shift 2
      ;;
    -*) usage ;;
    *) names+=("$1"); shift ;;
  esac
done

# One line a job: its name, then its command.
rm -rf build/soak
mkdir -p build/soak build/fuzz/corpus
plan=build/soak/plan
# The release that the upgrade jobs start from.
released=f2090e4c
sed -n 's/^syncline_fuzz(\(\w*\).*/fuzz_\1/p' fuzz/CMakeLists.txt | while read -r name; do
  fuzzer=build/fuzz/fuzz/$name
  mkdir -p "build/fuzz/corpus/$name"
  printf '%s %s -max_total_time=%d -timeout=60 -rss_limit_mb=2048 -print_final_stats=1 -artifact_prefix=build/fuzz/%s- build/fuzz/corpus/%s fuzz/corpus/%s\n' \
    "$name" "$fuzzer" $((minutes * 60)) "$name" "$name" "${name#fuzz_}"
done >"$plan"
for test in yjs_lockstep yjs_swarm yjs_undo yjs_updates editor_codemirror editor_prosemirror editor_quill; do
  printf '%s node tests/property/%s.mjs build/release/syncline\n' "$test" "$test"
done >>"$plan"
# As in `make test`: damaged updates differ in listed ways (tests/conformance/README.md).
printf 'differ node tests/conformance/differ.mjs build/release/syncline --groups format,xml,v2,undo,position,snapshot,subdoc\n' >>"$plan"
printf 'RandomPrograms ctest --test-dir build/dev -R ^RandomPrograms\\. -V --timeout %d\n' $((minutes * 60 + 600)) >>"$plan"
# As `make sanitize`, without the fixtures that rebuild the clients, which other jobs are using.
printf 'sanitized env SYNCLINE_SEEDS=30 tools/run_tests.sh build/dev/selected -E ^client_.*[.]build$ -FA client_\n' >>"$plan"
printf 'RandomProgramsMany env SYNCLINE_SEEDS=%d build/release/tests/unit/object/property_object\n' $((seeds * 10)) >>"$plan"
printf 'RulesModel build/release/tests/unit/room/unit_room --gtest_filter=RulesModelTest.*\n' >>"$plan"
printf 'durability env SYNCLINE_DURABILITY_UPDATES=1000000 SYNCLINE_DURABILITY_KILLS=50 node tests/e2e/hub/durability.mjs build/release/syncline\n' >>"$plan"
printf 'recoveries env SYNCLINE_SEEDS=%d node tests/conformance/random_recoveries.mjs build/release/syncline\n' $(((seeds + 9) / 10)) >>"$plan"
printf 'undo env SYNCLINE_SEEDS=%d node tests/conformance/random_undo.mjs build/release/syncline\n' $(((seeds + 9) / 10)) >>"$plan"
printf 'assignments env SYNCLINE_SEEDS=%d node tests/conformance/assignments.mjs build/release/syncline --driver build/dev/tests/crossings/crossings_driver\n' $(((seeds + 9) / 10)) >>"$plan"
printf 'resumes env SYNCLINE_SEEDS=%d node tests/conformance/resumes.mjs build/release/syncline\n' $(((seeds + 99) / 100)) >>"$plan"
printf 'ledger_writes node tests/ledger/ledger.mjs build/release/syncline writes build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_partial node tests/ledger/ledger.mjs build/release/syncline partial build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_recovery node tests/ledger/ledger.mjs build/release/syncline recovery build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_core node tests/ledger/ledger.mjs build/release/syncline core build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_releases node tests/ledger/ledger.mjs build/release/syncline releases build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_defaults node tests/ledger/ledger.mjs build/release/syncline defaults build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_members node tests/ledger/ledger.mjs build/release/syncline members build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_restores node tests/ledger/ledger.mjs build/release/syncline restores build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_sign_outs node tests/ledger/ledger.mjs build/release/syncline sign_outs build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_leaving node tests/ledger/ledger.mjs build/release/syncline leaving build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_lost_objects node tests/ledger/ledger.mjs build/release/syncline lost_objects build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_stuck node tests/ledger/ledger.mjs build/release/syncline stuck build/dev/tests/ledger/ledger_writer\n' >>"$plan"
printf 'ledger_tenants env SYNCLINE_SEEDS=%d node tests/ledger/ledger.mjs build/release/syncline tenants build/dev/tests/ledger/ledger_writer\n' $((minutes * 20)) >>"$plan"
printf 'ledger_devices env SYNCLINE_SEEDS=%d node tests/ledger/ledger.mjs build/release/syncline devices build/dev/tests/ledger/ledger_writer\n' $((minutes * 20)) >>"$plan"
printf 'queries env SYNCLINE_QUERY_SEEDS=%d node tests/e2e/hub/query_model.mjs build/release/syncline\n' $((minutes * 2)) >>"$plan"
for language in javascript python c cpp; do
  printf 'ledger_workspace_%s env SYNCLINE_SEEDS=%d node tests/ledger/workspace.mjs build/release/syncline %s build/dev/tests/ledger/ledger_device\n' "$language" $((minutes * 20)) "$language" >>"$plan"
done
printf 'ledger_browser env SYNCLINE_BROWSER=1 SYNCLINE_SEEDS=%d node tests/ledger/peers.mjs build/release/syncline\n' $((minutes * 5)) >>"$plan"
printf 'ledger_peers env SYNCLINE_SEEDS=%d node tests/ledger/peers.mjs build/release/syncline\n' $((minutes * 15)) >>"$plan"
printf 'crossings_data node tests/crossings/data.mjs build/release/syncline --driver build/dev/tests/crossings/crossings_driver\n' >>"$plan"
printf 'open_editors env SYNCLINE_SEEDS=%d node tests/e2e/hub/open_editors.mjs build/release/syncline\n' $(((seeds + 9) / 10)) >>"$plan"
printf 'cluster_ledger env SYNCLINE_LEDGER_UPDATES=100000 SYNCLINE_LEDGER_FAULTS=30 node tests/e2e/cluster/cluster_ledger.mjs build/release/syncline\n' >>"$plan"
printf 'heavy_use node tests/e2e/hub/heavy_use.mjs build/release/syncline\n' >>"$plan"
printf 'large_documents env SYNCLINE_DOCUMENT_MEGABYTES=20 node tests/e2e/hub/large_documents.mjs build/release/syncline\n' >>"$plan"
printf 'browser_peer tools/run_tests.sh build/release -R ^(e2e|release)[.].*browser_peer -FA .\n' >>"$plan"
printf 'browser_peer_size node tests/install/peer_size.mjs\n' >>"$plan"
printf 'lint tools/lint/cpp.sh .\n' >>"$plan"
printf 'file_systems node tests/e2e/hub/file_systems.mjs build/release/syncline\n' >>"$plan"
printf 'litestream node tests/e2e/hub/litestream.mjs build/release/syncline build/litestream/bin/litestream\n' >>"$plan"
for limit in data as config; do
  printf 'memory_%s env SYNCLINE_MEMORY_LIMIT=%s SYNCLINE_LOAD_SECONDS=%d node tests/e2e/hub/memory_load.mjs build/release/syncline\n' "$limit" "$limit" $((minutes * 60))
done >>"$plan"
printf 'memory_rlimit node tests/e2e/hub/memory_rlimit.mjs build/release/syncline\n' >>"$plan"
printf 'file_kills env SYNCLINE_KILLS=30 node tests/e2e/hub/files.mjs build/release/syncline\n' >>"$plan"
printf 'cluster_file_kills env SYNCLINE_KILLS=30 node tests/e2e/cluster/cluster_applications.mjs build/release/syncline\n' >>"$plan"
printf 'ClusterSimulation env SYNCLINE_SEEDS=%d build/dev/tests/sim/sim_cluster --gtest_filter=-Partial*:Applications*:Conditions*\n' $((minutes * 100)) >>"$plan"
printf 'ThreadSanitizer env SYNCLINE_LOAD_ROUNDS=%d node tests/e2e/hub/threads.mjs build/tsan/syncline\n' $((minutes * 100)) >>"$plan"
printf 'Shutdown env SYNCLINE_SEEDS=%d build/tsan/tests/unit/syncline/unit_syncline --gtest_filter=*Shutdown*:*References.*:Rejected*:UndoSteps.*:Descriptors.*:Withdrawing.*:HostClock.*\n' $((minutes * 200)) >>"$plan"
printf 'repeated_threads tools/repeat_threaded.sh build/release\n' >>"$plan"
printf 'inspector env SYNCLINE_INSPECTOR_SIZE=100000 node tests/e2e/hub/inspector_scale.mjs build/release/syncline\n' >>"$plan"
printf 'browsers node tests/e2e/js/js_browsers.mjs build/release/syncline\n' >>"$plan"
printf 'browser_storage env SYNCLINE_ALL_BROWSERS=1 node tests/e2e/js/js_browser_storage.mjs build/release/syncline\n' >>"$plan"
printf 'hidden_tab env SYNCLINE_HIDDEN_SECONDS=150 node tests/e2e/js/js_page_presence.mjs build/release/syncline\n' >>"$plan"
printf 'install_jest node tests/install/client_jest.mjs build/release/syncline\n' >>"$plan"
printf 'oldest_yjs env SYNCLINE_SEEDS=30 node tests/install/oldest_yjs.mjs build/release/syncline\n' >>"$plan"
printf 'tinyproxy node tests/e2e/cli/cli_proxy.mjs build/release/syncline tinyproxy\n' >>"$plan"
printf 'nextjs node tests/e2e/js/js_nextjs.mjs build/release/syncline\n' >>"$plan"
printf 'job_queue env SYNCLINE_OUTAGE_SECONDS=40 node tests/docs/job_queue.test.mjs build/release/syncline\n' >>"$plan"
printf 'generated_clients node tests/e2e/hub/generated_clients.mjs build/release/syncline\n' >>"$plan"
for test in cluster data peers tab; do
  printf 'upgrade_%s node tests/upgrade/%s.mjs build/release/syncline build/releases/%s\n' "$test" "$test" "$released"
done >>"$plan"
# These run for SYNCLINE_SIM_SECONDS, which a number of seeds would override.
printf 'PartialSimulation env SYNCLINE_SEEDS=%d build/dev/tests/sim/sim_cluster --gtest_filter=Partial*\n' $((minutes * 500)) >>"$plan"
printf 'ApplicationsSimulation env SYNCLINE_SEEDS=%d build/dev/tests/sim/sim_cluster --gtest_filter=Applications*\n' $((minutes * 100)) >>"$plan"
printf 'ConditionsSimulation env SYNCLINE_SEEDS=%d build/dev/tests/sim/sim_cluster --gtest_filter=Conditions*\n' $((minutes * 500)) >>"$plan"
printf 'SimulationOfPeers env -u SYNCLINE_SEEDS build/release/tests/sim/sim_peers\n' >>"$plan"
printf 'Simulation env -u SYNCLINE_SEEDS build/release/tests/sim/sim_convergence\n' >>"$plan"
if [ ${#names[@]} -gt 0 ]; then
  grep -E "^[^ ]*($(IFS='|'; echo "${names[*]}"))" "$plan" >"$plan.chosen" || { printf 'soak: nothing has such a name\n' >&2; exit 2; }
  mv "$plan.chosen" "$plan"
fi

# planned PATTERN: the line of a chosen job matches.
planned() { grep -qE "$1" "$plan"; }
make --no-print-directory release
if planned build/dev; then
  make --no-print-directory dev
  python3 tools/select_tests.py build/dev --compiled
fi
# These jobs have Python clients.
if planned 'build/dev/selected| tests/(conformance/(random_|assignments|resumes)|crossings/|docs/|ledger/)'; then packaging/wheel.sh build/release; fi
if planned 'build/release/tests|^repeated_threads '; then
  # A simulated scenario takes a tenth of the time where it is optimised; checks are in every build.
  cmake --preset test >/dev/null
  cmake --build build/release -j "$(nproc)" --target sim_convergence sim_peers property_object \
    unit_adapters unit_editors unit_object unit_room unit_syncline
fi
if planned build/fuzz; then
  cmake --preset fuzz >/dev/null
  cmake --build --preset fuzz -j "$(nproc)"
fi
if planned build/tsan; then
  cmake --preset tsan >/dev/null
  cmake --build --preset tsan -j "$(nproc)" --target syncline_command unit_syncline
fi
if planned build/releases; then tests/upgrade/build_release.sh "$released"; fi
if planned '^file_systems '; then tools/setup.sh file-systems; fi
if planned '^(ledger_browser|browser_peer)'; then
  cmake --preset test >/dev/null
  SYNCLINE_PEER_OPTIMIZE='' make --no-print-directory browser-peer
fi
if planned '^lint '; then tools/setup.sh check; fi
if planned '^litestream '; then tools/setup.sh litestream; fi
if planned '^browser\(s\|_storage\) '; then tools/setup.sh browsers; fi
if planned '^generated_clients '; then tools/setup.sh generators; fi

printf 'seeds from %s; the same again: --from %s\n' "$from" "$from"
export SYNCLINE_FIRST_SEED=$from
export SYNCLINE_SEEDS=$seeds SYNCLINE_PROPERTY_SECONDS=$((minutes * 60)) SYNCLINE_SIM_SECONDS=$((minutes * 30))
soak_one() {
  local name=$1 started=$SECONDS log=build/soak/$1.log result=passed
  shift
  "$@" >"$log" 2>&1 || result=FAILED
  # What it did, in its own words.
  printf '%-20s %s, %d s: %s\n' "$name" "$result" $((SECONDS - started)) \
    "$(grep -E 'number_of_executed_units|seeds (passed|from|[0-9])|requests|none lost|cells passed' "$log" | tail -1 | sed 's/^[0-9]*: //; s/stat::number_of_executed_units: */runs /')"
  [ "$result" = passed ]
}
export -f soak_one
xargs -P "$jobs" -L 1 bash -c 'soak_one "$@"' soak <"$plan"
