#!/usr/bin/env bash
# Prints the path of a NATS server for the cluster's tests, demo and benchmark.
#
#   tools/nats_server.sh         2.14 or later: from the PATH, or built with Go in build/nats
#   tools/nats_server.sh --old   Debian's, which hubs must reject
#
# Exits with 77 if there is no way to get it.
set -euo pipefail
cd "$(dirname "$0")/.."
version=v2.14.10
folder=$PWD/build/nats

unavailable() { printf 'nats-server: %s\n' "$*" >&2; exit 77; }
recent() { [[ $("$1" --version 2>/dev/null) =~ v([0-9]+)\.([0-9]+) ]] && ((BASH_REMATCH[1] * 1000 + BASH_REMATCH[2] >= 2014)); }

if [ "${1:-}" = --old ]; then
  server=$(tools/debian_server.sh nats-server)
  if recent "$server"; then unavailable "this system's package is not older than 2.14"; fi
elif server=$(command -v nats-server) && recent "$server"; then
  :
else
  server=$folder/nats-server
  mkdir -p "$folder"
  # Waits for a build that is in progress.
  exec 9>"$folder/lock"
  flock 9
  if ! recent "$server"; then
    remedy="put nats-server 2.14 or later on the PATH, or install a current Go to build it"
    go=$(PATH=$PATH:/usr/local/go/bin command -v go) || unavailable "$remedy"
    printf 'nats-server: building %s, which takes a few minutes\n' "$version" >&2
    GOBIN=$folder "$go" install "github.com/nats-io/nats-server/v2@$version" >"$folder/build.log" 2>&1 ||
      unavailable "the build failed (see $folder/build.log): $remedy"
  fi
fi
printf '%s\n' "$server"
