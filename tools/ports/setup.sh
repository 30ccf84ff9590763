#!/usr/bin/env bash
# Installs the compiler, the emulator and the libraries of one target of `make ports`, on Debian 12 for x86-64. The target
# `browser` is that of `make browser-peer`.
#
#   tools/ports/setup.sh TARGET
#
# Compilers and emulators are Debian packages. The target's libraries are unpacked in build/ports/TARGET/deps, so the
# system's own stay as they are. Those for Windows and macOS, and the newest GCC, come from conda-forge.
set -euo pipefail
cd "$(dirname "$0")/../.."
target=${1:?usage: $0 TARGET}
deps=$PWD/build/ports/$target/deps

fail() { printf 'setup: %s\n' "$*" >&2; exit 1; }

# apt-get for the architecture $1, with package lists of its own and no package installed.
private_apt() {
  local architecture=$1 state=$PWD/build/ports/apt/$1
  shift
  local options=(-qq -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture"
                 -o "Dir::State=$state" -o "Dir::State::status=$state/status" -o "Dir::Cache=$state"
                 -o "Dir::Etc::SourceList=$state/sources.list" -o Dir::Etc::SourceParts=/nonexistent
                 -o "APT::Sandbox::User=$(id -un)")
  if [ ! -f "$state/updated" ]; then
    mkdir -p "$state/lists/partial" "$state/archives/partial"
    : >"$state/status"
    # The Debian mirror that this system uses.
    local mirror
    # shellcheck disable=SC2016
    mirror=$(apt-get indextargets --no-release-info --format '$(REPO_URI)' 'Release: bookworm' | sed -n 1p)
    [ -n "$mirror" ] || fail "apt's sources name no mirror of Debian 12"
    printf '%s [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] %s bookworm main\n' \
      deb "$mirror" deb-src "$mirror" >"$state/sources.list"
    apt-get "${options[@]}" update
    touch "$state/updated"
  fi
  (cd "$state" && apt-get "${options[@]}" "$@")
}

# Unpacks Debian's libraries for the architecture $1, with all that they depend on.
debian_libraries() {
  private_apt "$1" install --download-only --no-install-recommends -y libstdc++6 libsqlite3-dev libssl-dev zlib1g-dev \
    liblz4-dev libzstd-dev libsodium-dev libnats-dev libcurl4-openssl-dev libcmark-gfm-dev libcmark-gfm-extensions-dev
  for package in build/ports/apt/"$1"/archives/*.deb; do
    # The cross compiler has its own C headers.
    [[ ${package##*/} =~ ^(libc6-dev|linux-libc-dev)_ ]] || dpkg-deb -x "$package" "$deps"
  done
  find "$deps" -type l -lname '/*' | while read -r link; do ln -sfn "$deps$(readlink "$link")" "$link"; done
}

# conda_packages DIRECTORY ARGUMENT...
conda_packages() {
  command -v micromamba >/dev/null || fail "the target $target needs micromamba on the PATH (https://mamba.readthedocs.io)"
  CONDA_OVERRIDE_OSX=14 micromamba create -q -y -p "$1" --override-channels -c conda-forge "${@:2}" >/dev/null
}
conda_libraries=('openssl=3' libsqlite libsodium lz4-c zstd zlib libzlib)

# Boost, CLI11 and nlohmann/json are only headers, so the system's serve every target.
link_headers() {
  mkdir -p "$1/include" "$1/share/cmake"
  cp -r /usr/share/cmake/CLI11 /usr/share/cmake/nlohmann_json "$1/share/cmake/"
  ln -sfn /usr/include/boost /usr/include/CLI /usr/include/nlohmann "$1/include/"
}

# conda-forge has no cmark-gfm.
build_cmark_for_windows() {
  private_apt amd64 source --download-only cmark-gfm
  mkdir -p "$deps/cmark"
  tar -xf build/ports/apt/amd64/cmark-gfm_*.orig.tar.* -C "$deps/cmark" --strip-components=1
  cmake -S "$deps/cmark" -B "$deps/cmark/build" -G Ninja -Wno-dev --toolchain "$PWD/cmake/toolchains/windows.cmake" \
    -D CMAKE_BUILD_TYPE=MinSizeRel -D CMARK_SHARED=OFF -D CMARK_TESTS=OFF -D CMAKE_INSTALL_PREFIX="$deps/Library" >/dev/null
  cmake --build "$deps/cmark/build" --target install >/dev/null
  # Its headers include this one, which it does not install.
  cp "$deps/cmark/build/src/config.h" "$deps/Library/include/"
}

# Emscripten's own Binaryen, version 117, cannot link an optimized module.
browser_toolchain() {
  conda_packages "$deps/emscripten" emscripten=4.0.9
  conda_packages "$deps/binaryen" binaryen=121
  for library in libsodium lz4 libzstd; do
    private_apt amd64 source --download-only "$library"
    mkdir -p "$deps/$library"
    tar -xf build/ports/apt/amd64/"$library"_*.orig.tar.[gx]z -C "$deps/$library" --strip-components=1
  done
}

tools/setup.sh "ports-$target"
# The stamp is a copy of this script, so a change of the script installs the libraries again.
if cmp -s tools/ports/setup.sh "$deps.done" || [[ $target =~ ^(libc\+\+|subproject|pip|container|debian) ]]; then
  mkdir -p "${deps%/*}"
  exit 0
fi
printf 'setup: installing the libraries for %s\n' "$target"
rm -rf "$deps" "$deps.done"
mkdir -p "${deps%/*}"
case $target in
  windows)
    conda_packages "$deps" --platform win-64 "${conda_libraries[@]}" libcurl
    conda_packages "$deps/python" --platform win-64 python=3.12
    link_headers "$deps/Library"
    build_cmark_for_windows ;;
  arm64 | armhf)
    debian_libraries "$target"
    link_headers "$deps/usr" ;;
  macos)
    conda_packages "$deps" --platform osx-arm64 --no-deps "${conda_libraries[@]}"
    link_headers "$deps" ;;
  browser) browser_toolchain ;;
  gcc) conda_packages "$deps" gxx_linux-64 libboost-headers "${conda_libraries[@]}" ;;
  conan)
    python3 -m venv "$deps/python"
    "$deps/python/bin/pip" install -q --disable-pip-version-check 'conan>=2,<3' ;;
esac
cp tools/ports/setup.sh "$deps.done"
