#!/usr/bin/env bash
# tools/promtool.sh ARGUMENT...: runs this system's promtool, or else Debian's, for the tests.
set -euo pipefail
unpack=$(dirname "$0")/debian_server.sh
if promtool=$(command -v promtool); then
  :
elif apt-cache show promtool 2>/dev/null | grep -q '^Package: promtool$'; then
  promtool=$("$unpack" promtool)
else
  # Up to Debian 12, it is part of the server's package.
  promtool=$(dirname "$("$unpack" prometheus)")/promtool
fi
exec "$promtool" "$@"
