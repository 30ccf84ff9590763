#!/usr/bin/env bash
# Runs the README's commands as a new user would: on a clone of the last commit, in a fresh Debian. Needs root.
#
#   tools/ports/debian.sh 12|13              makes build/ports/debianN/root with debootstrap, and runs them there
#   tools/ports/debian.sh 12|13 COMMAND...   runs a command in the clone of the existing root
#
# The root gets make, git, this machine's certificate authorities and, so that the cluster tests run, its NATS server.
# SYNCLINE_DEBIAN_MIRROR names a mirror other than debootstrap's default.
set -euo pipefail
cd "$(dirname "$0")/../.."
PATH=$PATH:/usr/sbin

case ${1:-} in
  12) suite=bookworm ;;
  13) suite=trixie ;;
  *) printf 'usage: %s 12|13 [COMMAND...]\n' "$0" >&2; exit 2 ;;
esac
[ "$(id -u)" -eq 0 ] || { printf 'ports: debootstrap needs root: run sudo %s %s\n' "$0" "$1" >&2; exit 1; }
root=$PWD/build/ports/debian$1/root
shift

create() {
  local mirror=${SYNCLINE_DEBIAN_MIRROR:-} nats
  rm -rf --one-file-system "$root"
  mkdir -p "$root"
  unshare --mount debootstrap --variant=minbase --include=ca-certificates,git,make "$suite" "$root" ${mirror:+"$mirror"} \
    >"$root.log" 2>&1 || { tail "$root.log" >&2; exit 1; }
  cp /etc/hosts "$root/etc/"
  if [ -d /usr/local/share/ca-certificates ]; then cp -rL /usr/local/share/ca-certificates "$root/usr/local/share/"; fi
  # The root shares this machine's network, so its packages must not start their services.
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
  # The root is temporary, so dpkg need not wait for the disk.
  echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/unsafe-io"
  if nats=$(tools/nats_server.sh); then cp "$nats" "$root/usr/local/bin/"; fi
  git clone -q --no-hardlinks . "$root/root/syncline"
  inside update-ca-certificates >>"$root.log" 2>&1
}

# Runs a command in the clone. Its mounts and processes end with it. This uses pivot_root, because Linux allows no user
# namespaces in a chroot, and some tests create them.
inside() {
  local authorities=/etc/ssl/certs/ca-certificates.crt
  # shellcheck disable=SC2016
  unshare --mount --pid --kill-child env -i HOME=/root LANG=C.UTF-8 PATH=/usr/local/bin:/usr/sbin:/usr/bin \
    NODE_EXTRA_CA_CERTS=$authorities PIP_CERT=$authorities bash -ec '
      mount --bind "$0" "$0"
      cd "$0"
      mount -t proc proc proc
      mount --rbind /dev dev
      mount --rbind /sys sys
      pivot_root . mnt
      umount --lazy /mnt
      cd /root/syncline
      "$@" || exit' "$root" "$@"
}

if [ $# -gt 0 ]; then
  inside "$@"
else
  create
  inside tools/stage.sh "make demo" make demo ARGS=--headless
  inside tools/stage.sh "make test-all" make test-all
fi
