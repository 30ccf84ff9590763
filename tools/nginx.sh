#!/usr/bin/env bash
# tools/nginx.sh ARGUMENT...: runs this system's nginx, or else Debian's, for the tests.
set -euo pipefail
nginx=$(PATH=$PATH:/usr/sbin command -v nginx || "$(dirname "$0")/debian_server.sh" nginx)
exec "$nginx" "$@"
