#!/usr/bin/env bash
# tools/stage.sh NAME COMMAND…: runs one stage, and prints its elapsed time and its CPU time, also if it fails.
set -u
name=$1; shift
TIMEFORMAT='%0R %0U %0S'
# Descriptors 3 and 4 lead the command's output past the capture of the times.
{ times=$({ time "$@" >&3 2>&4 3>&- 4>&-; } 2>&1); } 3>&1 4>&2
status=$?
read -r elapsed user system <<<"${times##*$'\n'}"
printf -- '--- %s: %d s, %d s of CPU%s\n' "$name" "$elapsed" $((user + system)) \
  "$([ $status -eq 0 ] || echo " (failed, status $status)")"
exit $status
