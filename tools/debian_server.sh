#!/usr/bin/env bash
# tools/debian_server.sh NAME [PACKAGE...]: prints the path of Debian's server program NAME.
#
# Installing a server's package would start it as a service. So the package NAME and the other
# PACKAGEs are only unpacked, in build/servers. Exits with 77 if they cannot be downloaded.
set -euo pipefail
cd "$(dirname "$0")/.."
folder=$PWD/build/servers/$1

unpack() {
  (cd "$folder" && apt-get download -qq "$@") || return
  for package in "$folder"/*.deb; do dpkg-deb -x "$package" "$folder" || return; done
}
locate() { PATH=$folder/usr/sbin:$folder/usr/bin command -v "$1"; }

locate "$1" && exit
mkdir -p "$folder"
# The package lists may be old or absent.
{ unpack "$@" || { apt-get update -qq && unpack "$@"; }; } >/dev/null 2>&1 || true
locate "$1" || { printf "%s: cannot download Debian's package: run apt-get update, or install the program\n" "$1" >&2; exit 77; }
