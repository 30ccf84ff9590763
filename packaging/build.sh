#!/usr/bin/env bash
# packaging/build.sh BUILD_DIR OUTPUT_DIR: makes the Debian packages from a finished static release build, and the npm
# tarball. It needs no root and installs nothing.
set -euo pipefail
umask 022

fail() { printf 'package: %s\n' "$*" >&2; exit 1; }

[ $# -eq 2 ] || { printf 'usage: %s BUILD_DIR OUTPUT_DIR\n' "$0" >&2; exit 2; }
[ -x "$1/syncline" ] || fail "$1/syncline does not exist: run make build"
[ ! -e "$1/libsyncline.so" ] || fail "$1 was configured with BUILD_SHARED_LIBS: the packages need a static build"
mkdir -p "$2"
build=$(realpath "$1")
output=$(realpath "$2")
cd "$(dirname "$0")/.."

version=$(sed -n 's/^CMAKE_PROJECT_VERSION:STATIC=//p' "$build/CMakeCache.txt")
architecture=$(dpkg --print-architecture)
stage=$(mktemp -d)
trap 'rm -rf "$stage"' EXIT

# Prints the packages that provide the shared libraries of the staged command, as a Depends field.
shared_library_packages() {
  # dpkg-shlibdeps needs a debian/control in its working directory, and a DEBIAN directory at the package's root.
  mkdir -p "$stage/debian" "$stage/syncline/DEBIAN"
  touch "$stage/debian/control"
  (cd "$stage" && dpkg-shlibdeps --warnings=0 -O syncline/usr/bin/syncline) | sed -n 's/^shlibs:Depends=//p'
}

# build_deb NAME [DEPENDS]: packs $stage/NAME with the control files in packaging/debian/NAME.
build_deb() {
  local name=$1 depends=${2:-} root=$stage/$1 size
  install -D -m 644 LICENSE "$root/usr/share/doc/$name/copyright"
  size=$(du -sk --apparent-size "$root" | cut -f1)
  cp -rT "packaging/debian/$name" "$root/DEBIAN"
  chmod -R u=rwX,go=rX "$root/DEBIAN"
  sed -i "s/@VERSION@/$version/; s/@ARCHITECTURE@/$architecture/; s/@SIZE@/$size/; s/@DEPENDS@/$depends/" \
    "$root/DEBIAN/control"
  (cd "$root" && find usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
  dpkg-deb --root-owner-group -Zxz -z1 --build "$root" "$output/${name}_${version}_$architecture.deb" >/dev/null
}

rm -f "$output"/{syncline,libsyncline-dev}_*.deb "$output"/syncline-client-*.tgz

root=$stage/syncline
cmake --install "$build" --component command --prefix "$root/usr" --strip >/dev/null
install -D -m 644 packaging/syncline.service "$root/lib/systemd/system/syncline.service"
install -D -m 644 packaging/syncline.sysusers "$root/usr/lib/sysusers.d/syncline.conf"
install -D -m 644 packaging/prometheus/syncline.rules.yml "$root/usr/share/syncline/syncline.rules.yml"
install -D -m 640 packaging/syncline.default "$root/etc/default/syncline"
install -D -m 640 packaging/hub.json "$root/etc/syncline/hub.json"
depends=$(shared_library_packages)
build_deb syncline "$depends"

cmake --install "$build" --component library --prefix "$stage/libsyncline-dev/usr" >/dev/null
build_deb libsyncline-dev

# `npm pack` compiles the client. It runs on a copy, so that it neither packs stale files from clients/js/dist nor
# rewrites that directory under a running test.
mkdir "$stage/npm"
tar -c --exclude=clients/js/dist clients/js | tar -x -C "$stage/npm"
cp LICENSE "$stage/npm/clients/js"
ln -s "$PWD/node_modules" "$stage/npm/node_modules"
(cd "$stage/npm/clients/js" && npm pack --loglevel=error --pack-destination "$output" >&2)

ls -1 "$output"/*.deb "$output"/*.tgz
