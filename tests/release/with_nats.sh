#!/usr/bin/env bash
# with_nats.sh COMMAND…: runs a release check with a NATS server on the PATH.
# Without a server the check leaves out the cluster's data. If the rest passes, the test counts as
# skipped (status 77), or as failed where SYNCLINE_REQUIRE_CLUSTER_TESTS is set.
set -eu
if server=$("$(dirname "$0")/../../tools/nats_server.sh"); then
  PATH=${server%/*}:$PATH exec "$@"
fi
"$@"
[ -z "${SYNCLINE_REQUIRE_CLUSTER_TESTS:-}" ] || exit 1
exit 77
