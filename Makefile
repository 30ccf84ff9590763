# The front doors of Syncline. `make help` lists them.
.DEFAULT_GOAL := help
SHELL := /bin/bash
JOBS ?= $(shell nproc)
STAGE := tools/stage.sh
ARGS ?=
PEERS ?=
PREFIX ?= /usr/local

## demo: build what is needed and run `syncline demo` (make demo ARGS=--headless: two processes, no browser; ARGS=--peers: no hub; ARGS=--cluster: three hubs)
demo: setup-build release
	$(if $(filter --cluster,$(ARGS)),nats=$$(tools/nats_server.sh) && PATH="$${nats%/*}:$$PATH" )build/release/syncline demo $(ARGS)

## build: the command, at build/release/syncline
build: setup-build release

## install: install the command and the library under /usr/local (make install PREFIX=DIR)
# Under sudo it installs the existing build, so that no file in build/ ends up owned by root.
install: $(if $(and $(SUDO_USER),$(wildcard build/release/syncline)),,build)
	cmake --install build/release --prefix "$(PREFIX)"
	@chown --reference=build/release build/release/install_manifest.txt

## package: the Debian packages, the npm tarball and the Python wheel, in build/packages
package: build setup-package
	@packaging/build.sh build/release build/packages
	@packaging/wheel.sh build/release build/packages

## examples: the C++ examples, at build/examples/NAME/NAME
examples: build
	@cmake --install build/release --component library --prefix build/prefix >/dev/null
	@cmake -S examples -B build/examples -G Ninja -D CMAKE_PREFIX_PATH="$(CURDIR)/build/prefix" >/dev/null
	cmake --build build/examples -j $(JOBS)

## docs: the C++ and JavaScript API references, in build/docs
docs: setup-docs
	@docs/api/build.sh build/docs

## test: build everything and run every test, most under AddressSanitizer and UBSan; ends in `N passed, N failed`
test: setup-test
	@$(STAGE) "build release" $(MAKE) --no-print-directory release
	@$(STAGE) "build tests" $(MAKE) --no-print-directory dev
	@$(STAGE) "tests" tools/run_tests.sh build/dev -j $(JOBS)

## check: format, layers, lint
check: setup-test
	@$(STAGE) "check" tools/check.sh

## format: reformat the C++ sources and the Python client
format: setup-test
	tools/check.sh fix

## bench: the engine beside its rivals (docs/reference/performance.md; make bench ARGS="--traces DIR"; PEERS=native: Rust's too)
bench: setup-bench release
	@node bench/run.mjs $(if $(filter native,$(PEERS)),--native) $(ARGS)

## bench-hub: only the hub beside Hocuspocus, y-sweet and y-websocket's server (make bench-hub ARGS="--rounds 3")
bench-hub: setup-bench release
	@bench/hub/run.sh $(ARGS)

## instructions: note the instructions that the engine's main jobs take now (bench/instructions.json), which a test compares
instructions: setup-test release
	@node bench/instructions.mjs build/release/syncline --renew

## soak: the randomized tests and fuzzers for long (docs/internals/testing.md)
soak: setup-test
	tools/soak.sh $(ARGS)

## ports: build for Windows, ARM and macOS, with other compilers, Conan and pip, and test (make ports ARGS=windows)
ports: setup-test release
	@tools/ports/run.sh $(ARGS)

## build-time: the CPU time of a cold `make build`, beside that of another commit (make build-time ARGS=COMMIT)
build-time: setup-build
	@bench/build_time.sh $(ARGS)

## clean: remove what was built
clean:
	rm -rf build

release: build/web/index.html
	@cmake --preset release >/dev/null
	cmake --build --preset release -j $(JOBS)

dev: build/web/index.html
	@cmake --preset dev >/dev/null
	cmake --build --preset dev -j $(JOBS)

WEB_SOURCES := $(shell git ls-files clients/js web 2>/dev/null)
build/web/index.html: $(WEB_SOURCES) package-lock.json
	npm run --silent build --workspace clients/js
	npm run --silent build --workspace web

setup-build setup-package setup-docs setup-test setup-bench:
	@tools/setup.sh $(@:setup-%=%)

help:
	@echo "Syncline: live data objects, identical in every program that shares them"
	@sed -n 's/^## /  make /p' $(MAKEFILE_LIST)

# The set-up must finish before a build starts, also under make -j. The builds run in parallel by themselves.
.NOTPARALLEL:
.PHONY: demo build install package examples docs test check format bench bench-hub instructions soak ports build-time clean \
        release dev help setup-build setup-package setup-docs setup-test setup-bench
