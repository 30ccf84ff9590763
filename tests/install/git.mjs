// Syncline as a subproject: FetchContent from a local git URL, BUILD_SHARED_LIBS, and add_subdirectory.
// The tests share one build of the library and run in order.
//
// That build is a Release build, and copies the objects that the build under test has compiled from equal sources.
// With SYNCLINE_COMPILE_ALL=1 it has no build type, and compiles everything.
import assert from "node:assert/strict";
import { cpSync, existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import test from "node:test";
import { pathToFileURL } from "node:url";
import { startBrowser } from "../e2e/support/client_page.mjs";
import { command, Running, startHub, temporaryDirectory, within } from "../e2e/support/support.mjs";
import { isPublic, symbols } from "./public_api.mjs";
import { buildHelloWithPkgConfig, checkHello, copySources, jobs, output, repository } from "./support.mjs";

const work = temporaryDirectory();
const [origin, parent, build, prefix] = ["origin", "parent", "build", "prefix"].map((name) => join(work, name));
const source = join(build, "_deps/syncline-src");
const library = join(build, "_deps/syncline-build/libsyncline.so");

// A new repository has the uncommitted changes too, and a branch even if the checkout's HEAD is detached.
copySources(".", origin);
const git = (...args) => output("git", args, { cwd: origin, env: { GIT_CONFIG_GLOBAL: "/dev/null" } });
git("init", "--initial-branch=main");
git("add", "--all");
git("-c", "user.name=Test", "-c", "user.email=test@example.org", "commit", "--message=Snapshot");
cpSync(join(repository, "tests/install/parent"), parent, { recursive: true });

const { CI, SYNCLINE_COMPILE_ALL } = process.env;
const launcher = ["python3", "-B", join(repository, "tools/reuse_object.py"), source, dirname(library), resolve(repository), resolve(dirname(command))];

function configureParent(...options) {
  const missing = ["CLI11", "CURL", "GTest"].map((name) => `-DCMAKE_DISABLE_FIND_PACKAGE_${name}=ON`);
  const hello = `-DHELLO=${origin}/examples/hello/main.cpp`;
  output("cmake", ["-S", parent, "-B", build, "-G", "Ninja", hello, ...missing, ...options]);
}

/** Returns the library's objects in the order of the build's commands. */
const objects = () => output("ninja", ["-C", build, "-t", "commands", "all"]).match(/(?<= -o )_deps\S+\.o\b/g);

/** Checks the parent's configuration without a build type, and builds it. Returns what the build printed. */
function buildParent(...options) {
  configureParent("-DCMAKE_BUILD_TYPE=", "-DCMAKE_CXX_COMPILER_LAUNCHER=", ...options);
  checkIsolation();
  if (!SYNCLINE_COMPILE_ALL) {
    const units = objects();
    configureParent("-DCMAKE_BUILD_TYPE=Release", `-DCMAKE_CXX_COMPILER_LAUNCHER=${launcher.join(";")}`);
    assert.deepEqual(objects(), units, "the build type changes the units");
  }
  return output("cmake", ["--build", build, "-j", jobs]);
}

/** Checks that the parent got the library and nothing else. */
function checkIsolation() {
  const commands = output("ninja", ["-C", build, "-t", "commands", "all"]);
  assert.doesNotMatch(commands, /syncline_command|syncline_simulation|syncline-src\/(tests|apps)\//);
  assert.match(output("ctest", ["--test-dir", build, "--show-only"]), /Total Tests: 0/);
  const cache = readFileSync(join(build, "CMakeCache.txt"), "utf8");
  assert.doesNotMatch(cache, /SYNCLINE_NODE|CMAKE_ASM_COMPILER/);
  assert.match(cache, /^CMAKE_BUILD_TYPE:STRING=$/m);
  assert.ok(!existsSync(join(build, "compile_commands.json")));

  const [compile, link] = commands.split("\n").filter((line) => line.includes("hello.dir/"));
  const flags = compile.split(/\s+/).filter((word) => /^-(?!M|o$|c$)/.test(word));
  assert.deepEqual(flags, [`-I${source}/include`, "-std=gnu++20"]);
  assert.doesNotMatch(link, /-fuse-ld|--gc-sections|--version-script/);
}

test("FetchContent builds only the library, and the program runs the demo's flows", () => {
  const printed = buildParent(`-DGIT_URL=${pathToFileURL(origin)}`, "-DBUILD_SHARED_LIBS=ON");
  // Elsewhere, the build under test may have other flags.
  if (CI && !SYNCLINE_COMPILE_ALL) assert.deepEqual(objects().filter((object) => !printed.includes(`reused ${object}`)), []);
  checkHello(join(build, "hello"));
  const needed = output("readelf", ["--dynamic", join(build, "hello")]);
  assert.equal(needed.match(/Shared library: \[libsyncline/g).length, 1);

  output("cmake", ["--install", build, "--prefix", prefix]);
  assert.ok(!existsSync(prefix), "a subproject installs files without SYNCLINE_INSTALL");
});

test("a program that FetchContent has built shares an object with a browser", async (t) => {
  const browser = await startBrowser();
  t.after(() => browser.stop());
  const hub = await startHub({ more: ["--origin", browser.origin] });
  t.after(() => hub.stop());
  const program = new Running([hub.url], {}, undefined, [], join(build, "share"));
  await program.until(({ lines }) => lines.includes("created"), "the creation");

  const page = await browser.tab();
  const seen = page.evaluate(async (url) => {
    const syncer = new globalThis.syncline.Syncer({ url, identity: "hyperty://example.org/bob" });
    const board = await syncer.subscribe("comm://example.org/board");
    board.value.question = "Ready?";
    await new Promise((resolve) => board.on("changed", () => board.value.answer && resolve()));
    return board.toJSON();
  }, hub.url);
  assert.deepEqual(await within(seen, "the answer"), { title: "Plan", question: "Ready?", answer: "Ready? Yes." });
  assert.equal((await program.exited).status, 0, program.stderr);
});

test("the shared library exports the public API and nothing else", () => {
  const exported = symbols(["--dynamic", library], /./);
  assert.deepEqual([...exported].filter((symbol) => !isPublic(symbol)), []);

  const archives = output("find", [build, "-name", "libsyncline_*.a"]).trimEnd().split("\n");
  const expected = [...symbols(archives, /T/)].filter(isPublic);
  assert.ok(expected.includes("syncline::Syncer::flush()"));
  assert.ok(expected.includes("syncline::code_from(int)"));
  assert.deepEqual(expected.filter((symbol) => !exported.has(symbol)), [], "add these to cmake/exports.map.in");
});

test("the installed shared library works with find_package and pkg-config", () => {
  buildParent("-DSYNCLINE_INSTALL=ON", "-DCMAKE_INSTALL_LIBDIR=lib");
  output("cmake", ["--install", build, "--prefix", prefix]);
  const libdir = join(prefix, "lib");
  assert.deepEqual(readdirSync(libdir).filter((name) => !/^libsyncline(-c)?\.so/.test(name)), ["cmake", "pkgconfig"]);

  // This example catches an Error that the library throws.
  const found = join(work, "found");
  output("cmake", ["-S", join(origin, "examples/access_rules"), "-B", found, "-G", "Ninja", `-DCMAKE_PREFIX_PATH=${prefix}`]);
  output("cmake", ["--build", found]);
  assert.match(output(join(found, "access_rules")), /Bob changes the topic: denied/);

  buildHelloWithPkgConfig(libdir, join(work, "hello"));
  checkHello(join(work, "hello"), { LD_LIBRARY_PATH: libdir });
});

test("add_subdirectory links the static library", () => {
  buildParent("-DGIT_URL=", `-DSOURCE=${source}`, "-DBUILD_SHARED_LIBS=OFF");
  checkHello(join(build, "hello"));
  assert.doesNotMatch(output("readelf", ["--dynamic", join(build, "hello")]), /libsyncline/);
});
