# The front doors of Syncline. `make help` lists them.
.DEFAULT_GOAL := help
SHELL := /bin/bash
JOBS ?= $(shell nproc)
# Many tests wait for timers and other processes, so more of them run than there are cores.
TEST_JOBS ?= $(shell echo $$(($(JOBS) * 3 / 2)))
STAGE := tools/stage.sh
SELECT := CMAKE_BUILD_PARALLEL_LEVEL=$(JOBS) python3 tools/select_tests.py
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

## browser-peer: the npm package @syncline/peer, in build/browser-peer and build/packages (needs micromamba, which installs Emscripten)
browser-peer: setup-build
	@tools/ports/setup.sh browser
	@CMAKE_BUILD_PARALLEL_LEVEL=$(JOBS) $(STAGE) "build the browser's peer" clients/peer/build.sh

## examples: the C++ examples, at build/examples/NAME/NAME
examples: build
	@cmake --install build/release --component library --prefix build/prefix >/dev/null
	@cmake -S examples -B build/examples -G Ninja -D CMAKE_PREFIX_PATH="$(CURDIR)/build/prefix" >/dev/null
	cmake --build build/examples -j $(JOBS)

## docs: the manual as a site with search, and the C++ and JavaScript API references, in build/docs
docs: setup-docs
	@rm -rf build/docs
	@build/python/bin/python docs/site/build.py build/docs
	@docs/api/build.sh build/docs >/dev/null
	@echo "To read and search it, run: python3 -m http.server --bind 127.0.0.1 --directory build/docs"

## test: the unit, property, simulation and conformance tests, and the main job from end to end (ARGS=PATTERN: any tests that match)
## test-all: those and all others, which need NATS, nginx, Chromium, Qt, Rust and Valgrind; both end in `N passed, N failed`
# test-rest is what test-all adds. It runs after `make test`, whose builds of the clients it uses.
# It leaves out the tests that match EXCEPT.
BASIC_LABELS := '^(unit|property|sim|main)$$'
test: setup-test build/web/index.html
test: PROGRAMS := basic_tests
test: SELECTION := -L $(BASIC_LABELS)
test-all test-rest: setup-test-all build/web/index.html
test-all test-rest: PROGRAMS := all
test-rest: SELECTION := -LE $(BASIC_LABELS) -FA ^client_ $(if $(value EXCEPT),-E '$(value EXCEPT)')
test test-all sanitize: export PATTERN := $(value ARGS)
# Every commit meets the same seeds on every machine, however fast it is. `make soak` draws new ones.
ifeq ($(SYNCLINE_PROPERTY_SECONDS)$(SYNCLINE_SIM_SECONDS),)
test test-all test-rest sanitize: export SYNCLINE_SEEDS ?= 30
endif
test test-all test-rest sanitize: export SYNCLINE_FIRST_SEED ?= 1
test test-all test-rest:
	@cmake --preset test >/dev/null
ifeq ($(value ARGS),)
	@cmake --build build/release -j $(JOBS) --target syncline_command
	@$(STAGE) "$@: build" cmake --build build/release -j $(JOBS) --target $(PROGRAMS)
	@echo "seeds from $$SYNCLINE_FIRST_SEED"
	@$(STAGE) "$@: run" tools/run_tests.sh build/release -j $(TEST_JOBS) $(SELECTION)
else
	@$(SELECT) build/release "$$PATTERN"
	@tools/run_tests.sh build/release/selected -j $(TEST_JOBS)
endif

## sanitize: run the C++ tests under AddressSanitizer and UBSan (make sanitize ARGS=PATTERN: only the matching tests)
sanitize: setup-sanitize release
	@cmake --preset dev >/dev/null
ifeq ($(value ARGS),)
	@$(STAGE) "sanitize: build all" cmake --build build/dev -j $(JOBS)
endif
	@CMAKE_BUILD_PARALLEL_LEVEL=$(JOBS) $(STAGE) "sanitize: build" python3 tools/select_tests.py build/dev "$${PATTERN:---compiled}"
	@$(STAGE) "sanitize: run" tools/run_tests.sh build/dev/selected -j $(JOBS)

## sanitize-main: the part of it that CI runs: the simulations, the fuzzers' corpora, ledger.regressions, the C API
sanitize-main:
	@$(MAKE) --no-print-directory sanitize ARGS='^sim_(cluster|convergence|peers)$$|^fuzz\.|^ledger\.regressions$$|^unit_c$$'

## check: format, layers, lint, types, and compile checks (Windows and macOS; each changed C++ source alone)
check: setup-check
	@$(STAGE) "check" tools/check.sh

## format: reformat the C++ sources, and the Python and JavaScript clients
format: setup-check
	tools/check.sh fix

## bench: the engine beside its rivals (docs/reference/performance.md; make bench ARGS="--traces DIR"; PEERS=native: Rust's too)
bench: setup-bench release
	@node bench/run.mjs $(if $(filter native,$(PEERS)),--native) $(ARGS)

## bench-hub: only the hub beside Hocuspocus, y-sweet and y-websocket's server (make bench-hub ARGS="--rounds 3")
bench-hub: setup-bench release
	@bench/hub/run.sh $(ARGS)

## instructions: note the instructions that the engine's main jobs take now (bench/instructions.json), which a test compares
instructions: setup-test-all release
	@node bench/instructions.mjs build/release/syncline --renew

## soak: the randomized tests and fuzzers for long (docs/internals/testing.md)
soak: setup-sanitize
	tools/soak.sh $(ARGS)

## ports: build for Windows, ARM and macOS, with other compilers, Conan and pip, in fresh Debian roots, and test (make ports ARGS=windows)
ports: setup-test-all release
	@tools/ports/run.sh $(ARGS)

## build-time: the CPU time of a cold `make build`, beside that of another commit (make build-time ARGS=COMMIT)
build-time: setup-build
	@bench/build_time.sh $(ARGS)

## clean: remove what was built
clean:
	rm -rf build

release: build/web/index.html
	@cmake --preset release >/dev/null
	@$(STAGE) "build" cmake --build --preset release -j $(JOBS)

dev: build/web/index.html
	@cmake --preset dev >/dev/null
	cmake --build --preset dev -j $(JOBS)

sources_in = $(wildcard $(shell git ls-files --cached --others --exclude-standard $(1) 2>/dev/null)) package-lock.json
# The JavaScript client. The web pages, the type checks and the tests share one build of it.
build/client_js.done: $(call sources_in,clients/js) clients/js/dist
	npm run --silent build --workspace clients/js
	@mkdir -p build && touch $@
clients/js/dist:

build/web/index.html: $(call sources_in,web) build/client_js.done
	npm run --silent build --workspace web

setup-build setup-package setup-docs setup-test setup-test-all setup-check setup-sanitize setup-bench:
	@tools/setup.sh $(@:setup-%=%)

help:
	@echo "Syncline: live data objects, identical in every program that shares them"
	@sed -n 's/^## /  make /p' $(MAKEFILE_LIST)

# The set-up must finish before a build starts, also under make -j. The builds run in parallel by themselves.
.NOTPARALLEL:
.PHONY: demo build install package browser-peer examples docs test test-all test-rest sanitize sanitize-main check format bench bench-hub instructions soak ports build-time clean \
        release dev help setup-build setup-package setup-docs setup-test setup-test-all setup-check setup-sanitize setup-bench
