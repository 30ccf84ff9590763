#!/usr/bin/env bash
# Provides what a target of the Makefile needs. It does nothing, and needs no network, if all is there.
#
#   tools/setup.sh build|package|docs|test|test-all|check|sanitize|bench
#   tools/setup.sh ci             the system's and npm's packages for all of .ci/run, so that none changes under a build
#   tools/setup.sh browsers       Firefox and WebKit, for one job of `make soak`
#   tools/setup.sh generators     openapi-generator and what its Go and Python clients need, for another
#   tools/setup.sh file-systems   the programs that format XFS, btrfs and ext4, for a third
#   tools/setup.sh litestream     Litestream, for a fourth; it is built with Go
#   tools/setup.sh ports-TARGET   the system's part of one target of `make ports` (tools/ports/setup.sh)
set -euo pipefail
cd "$(dirname "$0")/.."

fail() { printf 'setup: %s\n' "$*" >&2; exit 1; }

# python_requirements FILE STAMP
python_requirements() {
  ! cmp -s "$1" "build/python/$2" || return 0
  printf 'setup: installing %s\n' "$1"
  { python3 -m venv build/python && build/python/bin/pip install -q --disable-pip-version-check -r "$1"; } >&2 ||
    fail "pip could not install $1 (is PyPI reachable?)"
  cp "$1" "build/python/$2"
}

# locked_packages FOLDER NAME: for the tests that have a lock file of their own.
locked_packages() {
  local stamp=$1/node_modules/.installed
  ! cmp -s "$1/package-lock.json" "$stamp" || return 0
  printf 'setup: installing %s\n' "$2"
  npm ci --prefix "$1" --ignore-scripts --no-audit --no-fund --loglevel=error >&2 ||
    fail "npm ci failed in $1 (is the npm registry reachable?)"
  cp "$1/package-lock.json" "$stamp"
}

scuttlebutt_peers() { locked_packages tests/ssb 'stock Scuttlebutt peers'; }

site_generator() { python_requirements docs/site/requirements.txt .installed-site; }

# Provides the servers that tests start, in build/. If one is missing, its tests say so.
servers() {
  # The cluster tests need a newer NATS server than Debian's, and check that hubs reject that one.
  tools/nats_server.sh >/dev/null || true
  tools/nats_server.sh --old >/dev/null 2>&1 || true
  tools/nginx.sh -v >/dev/null 2>&1 || true
  tools/promtool.sh --version >/dev/null 2>&1 || true
}

# It needs micromamba and Debian 12. Without it, the tests of the browser's peer are skipped, and the linter says what it leaves out.
emscripten() { tools/ports/setup.sh browser || true; }

# Provides build/generators/openapi-generator-cli.jar, and the Go module that its clients import.
openapi_generator() {
  local artifact=org.openapitools:openapi-generator-cli:7.27.0 stamp=build/generators/.installed
  if [ "$(cat "$stamp" 2>/dev/null)" != "$artifact" ]; then
    printf 'setup: installing %s\n' "$artifact"
    rm -rf build/generators
    mvn -q -B dependency:copy -Dartifact="$artifact" -Dmdep.stripVersion -DoutputDirectory="$PWD/build/generators" >&2 ||
      fail "mvn could not fetch $artifact (is Maven Central reachable?)"
    printf '%s\n' "$artifact" >"$stamp"
  fi
  (cd tests/e2e/hub/generated_clients && PATH=$PATH:/usr/local/go/bin go mod download) ||
    fail "go mod download failed (is the Go proxy reachable?)"
}

# Provides build/litestream/bin/litestream.
build_litestream() {
  local version folder=$PWD/build/litestream/bin
  version=$(sed -nE 's/^Install Litestream ([0-9.]+) .*/v\1/p' docs/guides/runbook.md)
  [ "$("$folder/litestream" version 2>/dev/null)" != "$version" ] || return 0
  printf 'setup: building Litestream %s, which takes a few minutes\n' "$version"
  PATH=$PATH:/usr/local/go/bin GOBIN=$folder go install "github.com/benbjohnson/litestream/cmd/litestream@$version" ||
    fail "go could not build Litestream (is a current Go installed, and its proxy reachable?)"
}

# npm_packages build|test|bench: each level includes those before it.
npm_packages() {
  local workspaces=(clients/js web examples/browser_editor examples/kanban examples/table examples/todo) enough=(build test bench) level
  if [ "$1" != build ]; then
    workspaces+=(tests/e2e tests/editors tests/ledger tests/docs tools/lint docs/api)
    enough=(test bench)
  fi
  if [ "$1" = bench ]; then
    workspaces+=(bench)
    enough=(bench)
  fi
  for level in "${enough[@]}"; do
    ! cmp -s package-lock.json "node_modules/.syncline-$level" || return 0
  done
  printf 'setup: installing npm packages\n'
  npm ci --ignore-scripts --loglevel=error "${workspaces[@]/#/--workspace=}" --include-workspace-root >&2 ||
    fail "npm ci failed (is the npm registry reachable?)"
  rm -f node_modules/.syncline-*
  cp package-lock.json "node_modules/.syncline-$1"
}

tools/system_packages.sh "${1:-}"
case $1 in
  build) npm_packages build ;;
  package)
    python_requirements tests/requirements.txt .installed
    npm_packages build ;;
  docs)
    site_generator
    npm_packages test ;;
  test | test-all | sanitize)
    python_requirements tests/requirements.txt .installed
    # The unit tests read its test vectors.
    scuttlebutt_peers
    npm_packages test
    [ "$1" = test ] || servers
    if [ "$1" = test-all ]; then
      locked_packages tests/react_native 'React Native'
      site_generator
      emscripten
    fi ;;
  check)
    python_requirements tests/requirements.txt .installed
    python_requirements tools/lint/requirements.txt .installed-lint
    # mypy needs the types of its Markdown parser.
    site_generator
    # zig, which has the headers of macOS.
    python_requirements tests/ports/requirements.txt .installed-ports
    emscripten
    # bench/tree needs Loro's type declarations.
    npm_packages bench ;;
  bench)
    python_requirements tests/requirements.txt .installed
    scuttlebutt_peers
    npm_packages bench ;;
  ci) npm_packages bench ;;
  generators)
    python_requirements tests/e2e/hub/generated_clients/requirements.txt .installed-generators
    openapi_generator ;;
  litestream) build_litestream ;;
  ports-macos) python_requirements tests/ports/requirements.txt .installed-ports ;;
esac
