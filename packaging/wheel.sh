#!/usr/bin/env bash
# packaging/wheel.sh BUILD_DIR [OUTPUT_DIR]: makes the Python wheel from a finished static release build, with the tools
# in build/python. It leaves the wheel in BUILD_DIR/python/wheel, installed in BUILD_DIR/python/site for the tests and
# benchmarks, and a copy in OUTPUT_DIR.
set -euo pipefail

fail() { printf 'wheel: %s\n' "$*" >&2; exit 1; }

[ $# -eq 1 ] || [ $# -eq 2 ] || { printf 'usage: %s BUILD_DIR [OUTPUT_DIR]\n' "$0" >&2; exit 2; }
[ -f "$1/src/syncline/libsyncline_syncline.a" ] || fail "$1 has no library: run make build"
[ ! -e "$1/libsyncline.so" ] || fail "$1 was configured with BUILD_SHARED_LIBS: the wheel needs a static build"
checkout=$(realpath "$(dirname "$0")/..")
[ -x "$checkout/build/python/bin/auditwheel" ] || fail "build/python lacks its tools: run tools/setup.sh package"
PATH=$checkout/build/python/bin:$PATH
export PIP_DISABLE_PIP_VERSION_CHECK=1 PIP_ROOT_USER_ACTION=ignore
work=$(realpath "$1")/python
if ccache=$(command -v ccache); then
  export CMAKE_CXX_COMPILER_LAUNCHER="$checkout/tools/cached_compile.sh;$ccache;$checkout"
  export CXXFLAGS="${CXXFLAGS:-} '-ffile-prefix-map=$checkout=.'"
fi

# Runs a command, and shows its output only if it fails.
quietly() { "$@" >"$work/log" 2>&1 || { cat "$work/log" >&2; fail "$1 failed"; }; }

rm -rf "$work"/{unrepaired,wheel,site}
mkdir -p "$work"
quietly cmake --install "$1" --component library --prefix "$work/prefix"
quietly python -m pip wheel --verbose --no-build-isolation --no-deps --no-index --wheel-dir "$work/unrepaired" \
  --config-settings "cmake.define.SYNCLINE_PREFIX=$work/prefix" --config-settings "build-dir=$work/build" \
  "$checkout/clients/python"
quietly auditwheel repair --wheel-dir "$work/wheel" "$work"/unrepaired/*.whl
quietly python -m pip install --no-index --target "$work/site" "$work"/wheel/*.whl

if [ $# -eq 2 ]; then
  mkdir -p "$2"
  rm -f "$2"/syncline-*.whl
  cp "$work"/wheel/*.whl "$2"
  ls -1 "$(realpath "$2")"/syncline-*.whl
fi
