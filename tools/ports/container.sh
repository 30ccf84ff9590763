#!/usr/bin/env bash
# Packages the release build, builds packaging/Dockerfile with buildah, and tests the image and the packages. Needs root.
#
# It uses no registry: the base image comes from debootstrap, and is kept in build/ports/container.
# SYNCLINE_DEBIAN_MIRROR names a mirror other than debootstrap's default.
set -euo pipefail
cd "$(dirname "$0")/../.."
PATH=$PATH:/usr/sbin
[ "$(id -u)" -eq 0 ] || { printf 'ports: debootstrap needs root: run sudo %s\n' "$0" >&2; exit 1; }
work=$PWD/build/ports/container
base=docker.io/library/debian:12-slim

# An image store of its own. vfs and chroot need no overlay file system and no container runtime.
mkdir -p "$work"
printf '[storage]\ndriver = "vfs"\ngraphroot = "%s/images"\nrunroot = "%s/run"\n' "$work" "$work" >"$work/storage.conf"
export CONTAINERS_STORAGE_CONF=$work/storage.conf BUILDAH_ISOLATION=chroot
trap 'buildah rm --all >/dev/null; buildah rmi --prune >/dev/null' EXIT

create_base() {
  local container root mirror=${SYNCLINE_DEBIAN_MIRROR:-}
  container=$(buildah from scratch)
  root=$(buildah mount "$container")
  unshare --mount debootstrap --variant=minbase bookworm "$root" ${mirror:+"$mirror"} >"$work/debootstrap.log" 2>&1 ||
    { tail "$work/debootstrap.log" >&2; exit 1; }
  # As in Debian's own images, packages start no services, and dpkg does not wait for the disk.
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
  echo force-unsafe-io >"$root/etc/dpkg/dpkg.cfg.d/unsafe-io"
  rm -f "$root"/var/cache/apt/archives/*.deb
  buildah config --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
  buildah commit --quiet --rm "$container" "$base" >/dev/null
}

buildah inspect --type image "$base" >/dev/null 2>&1 || create_base
packaging/build.sh build/release build/packages
# The install guide's own command.
read -ra arguments < <(sed -n 's/^docker build //p' docs/guides/install.md)
buildah build --pull-never "${arguments[@]}" >"$work/build.log" 2>&1 || { tail -n 30 "$work/build.log" >&2; exit 1; }

# The hub listens on all addresses, so it gets a network that has only loopback.
unshare --net sh -ec 'ip link set lo up; exec node tests/ports/container.mjs build/release/syncline'
node tests/ports/install_guide.mjs build/release/syncline "$base"
