// `make package`: unpacks the packages into a temporary root, then runs the demo, the service and the examples from there.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import test from "node:test";
import { launchChromium } from "../e2e/support/browser.mjs";
import { buildProject, cachedBelow } from "../e2e/support/installed.mjs";
import { asking, command, run, Running, startHub, temporaryDirectory, when } from "../e2e/support/support.mjs";
import { DEADLINE } from "../support/until.mjs";
import { attempt, buildHelloWithPkgConfig, checkHello, copySources, jobs, output, repository } from "./support.mjs";

const work = temporaryDirectory();
const root = join(work, "root");
const packages = join(work, "packages");
output(join(repository, "packaging/build.sh"), [dirname(command), packages]);

const find = (prefix) => join(packages, readdirSync(packages).find((name) => name.startsWith(prefix)) ?? prefix);
const debs = { command: find("syncline_"), library: find("libsyncline-dev_") };
for (const deb of Object.values(debs)) output("dpkg-deb", ["--extract", deb, root]);
const field = (deb, name) => output("dpkg-deb", ["--field", deb, name]).trim();
const installed = join(root, "usr/bin/syncline");
copySources("examples", work);

/** Runs a build of examples/engine, which must not need the libraries of the rest of Syncline. */
function checkEngine(program) {
  const timber = { insert: "timber", attributes: { bold: true } };
  const deltas = output(program).trimEnd().split("\n").map((line) => JSON.parse(line));
  assert.deepEqual(deltas, [[{ insert: "Today: Buy " }, timber], [{ insert: "Buy " }, timber]]);
  assert.doesNotMatch(output("readelf", ["--dynamic", "--dyn-syms", program]), /sqlite|libssl|libcrypto|sodium| socket@/);
}

test("the packages declare their dependencies, and their files belong to root", () => {
  assert.match(field(debs.command, "Depends"), /libsodium23.*libsqlite3-0.*libssl3/);
  assert.match(field(debs.library, "Depends"), /libsqlite3-dev.*libsodium-dev/);
  assert.match(field(debs.command, "Depends"), /libcurl4.*libnats/);
  assert.doesNotMatch(field(debs.library, "Depends"), /curl|nats/);
  for (const deb of Object.values(debs)) {
    assert.ok(output(installed, ["--version"]).includes(field(deb, "Version")));
    for (const line of output("dpkg-deb", ["--contents", deb]).trimEnd().split("\n")) {
      // The files in /etc may hold secrets.
      assert.match(line, /^-.* \.\/etc\//.test(line) ? /^-rw-r----- root\/root / : /^([-d]rw.r-.r-.|lrwxrwxrwx) root\/root /);
    }
  }
});

test("the installed command runs the demo's flows", () => {
  const story = output(installed, ["demo", "--headless"]);
  assert.match(story, /Syncer 1 -> Syncer 2: post report change/);
  assert.match(story, /Syncer 2 -> Syncer 1: post report change/);
});

test("the service's command line starts a hub that survives a reload and stops cleanly", async (t) => {
  const unit = readFileSync(join(root, "lib/systemd/system/syncline.service"), "utf8");
  const start = /^ExecStart=(.*)$/m.exec(unit)[1].replace(/(^| )\//g, '$1"$ROOT"/');
  mkdirSync(join(root, "var/lib/syncline"), { recursive: true });
  const data = /^Environment=(SYNCLINE_HUB_DATA=.*)$/m.exec(unit)[1].replace("=", '="$ROOT"');
  const script = `export ${data}; . "$ROOT/etc/default/syncline"; SYNCLINE_LISTEN=127.0.0.1:0; exec ${start}`;
  const inCluster = { ROOT: root, SYNCLINE_CLUSTER: "nats://127.0.0.1" };
  assert.match(output("sh", ["-ec", `${script} --check-config`], { env: inCluster }), /^ok/);
  const hub = spawn("sh", ["-ec", script], { env: { ...process.env, ROOT: root } });
  t.after(() => hub.kill("SIGKILL"));
  let log = "";
  hub.stderr.on("data", (text) => (log += text));
  const logged = (pattern) => when(() => pattern.test(log), (check) => hub.stderr.on("data", check), `${pattern} in the log`);

  await logged(/listening on 127\.0\.0\.1:\d+\D/);
  const env = { SYNCLINE_HUB: `ws://${/listening on ([\d.:]+)/.exec(log)[1]}` };
  output(installed, ["create", "comm://example.org/board", "--data", '{"title":"Plan"}'], { env });
  hub.kill("SIGHUP");
  await logged(/configuration/);
  assert.equal(output(installed, ["get", "comm://example.org/board", "/title"], { env }), '"Plan"\n');
  hub.kill("SIGTERM");
  assert.deepEqual(await once(hub, "exit"), [0, null]);
  assert.ok(existsSync(join(root, "var/lib/syncline/syncline.db")));
});

test("the Dockerfile's command line needs authentication, and then starts a hub", async (t) => {
  const dockerfile = readFileSync(join(repository, "packaging/Dockerfile"), "utf8");
  const words = (instruction) => JSON.parse(new RegExp(`^${instruction} (.*)$`, "m").exec(dockerfile)[1]);
  assert.equal(join(root, "usr/bin", ...words("ENTRYPOINT")), installed);
  const args = words("CMD").map((word) => (word.startsWith("/") ? root + word : word.replace(/:4455$/, ":0")));
  const data = temporaryDirectory();
  const env = { [/^ENV (\w+)=/m.exec(dockerfile)[1]]: data };
  assert.match((await run(args, env)).stderr, /without authentication listens on loopback only/);

  const configuration = join(work, "container.json");
  writeFileSync(configuration, JSON.stringify({ auth: { jwks_url: "http://127.0.0.1:1/jwks", issuer: "login", domain: "example.org" } }));
  const hub = new Running(args.map((word) => (word.endsWith("hub.json") ? configuration : word)), env);
  t.after(() => hub.stop());
  await hub.until(({ stderr }) => stderr.includes("listening on 0.0.0.0:"), "its address");
  assert.ok(existsSync(join(data, "syncline.db")));
});

test("pkg-config links the static library", (t) => {
  const hello = join(work, "hello");
  buildHelloWithPkgConfig(join(root, "usr/lib"), hello);
  checkHello(hello);
  assert.doesNotMatch(output("readelf", ["--dynamic", hello]), /libsyncline/);
  t.diagnostic(`stripped hello: ${statSync(hello).size} bytes`);
});

test("pkg-config links the engine alone", () => {
  const env = { PKG_CONFIG_PATH: join(root, "usr/lib/pkgconfig") };
  const flags = output("pkg-config", ["--cflags", "--libs", "syncline-doc"], { env }).trim().split(/\s+/);
  output("g++", ["-std=c++20", join(work, "examples/engine/main.cpp"), ...flags, "-o", join(work, "engine")]);
  checkEngine(join(work, "engine"));
});

test("the C API compiles as C99, and as C++17 without exceptions", () => {
  const env = { PKG_CONFIG_PATH: join(root, "usr/lib/pkgconfig") };
  const flags = output("pkg-config", ["--cflags", "--libs", "syncline-c"], { env }).trim().split(/\s+/);
  const rest = ["-pedantic", "-Wall", "-Wextra", "-Werror", join(work, "examples/c/main.c"), ...flags, "-o", join(work, "strict")];
  output("cc", ["-std=c99", "-Wstrict-prototypes", ...rest]);
  output("g++", ["-std=c++17", "-fno-exceptions", "-fno-rtti", "-xc++", ...rest]);
});

test("find_package accepts this version and earlier ones, but not a later one", () => {
  const project = join(work, "versions");
  mkdirSync(project);
  const lists = "cmake_minimum_required(VERSION 3.25)\nproject(Versions CXX)\nfind_package(Syncline ${WANTED} REQUIRED)\n";
  writeFileSync(join(project, "CMakeLists.txt"), lists);
  const finds = (version) =>
    attempt("cmake", ["-S", project, "-B", join(project, "build"), `-DCMAKE_PREFIX_PATH=${root}/usr`, `-DWANTED=${version}`]).status === 0;
  assert.deepEqual(["0.1", field(debs.library, "Version"), "0.999"].map(finds), [true, true, false]);
});

test("the C++ examples build with find_package", async (t) => {
  const build = join(work, "build");
  const strict = "-DCMAKE_CXX_FLAGS=-Wall -Wextra -Werror";
  output("cmake", ["-S", join(work, "examples"), "-B", build, "-G", "Ninja", `-DCMAKE_PREFIX_PATH=${root}/usr`, strict, ...cachedBelow(work)]);
  assert.ok(readFileSync(join(build, "CMakeCache.txt"), "utf8").includes(`Syncline_DIR:PATH=${root}/`));
  output("cmake", ["--build", build, "-j", jobs]);
  const example = (name, ...args) => output(join(build, name, name), args);

  await t.test("hello", () => checkHello(join(build, "hello/hello")));

  await t.test("offline", async () => {
    const file = join(work, "notes.db");
    const stopped = await startHub();
    await stopped.stop();
    assert.equal(example("offline", file, "heron", stopped.url), 'saved offline: ["heron"]\n');
    assert.equal(example("offline", file, "otter", stopped.url), 'saved offline: ["heron","otter"]\n');

    const hub = await startHub();
    t.after(() => hub.stop());
    assert.equal(example("offline", file, "swan", hub.url), 'synced: ["heron","otter","swan"]\n');
    const stored = await asking(hub).json(["get", "comm://example.org/field-notes"]);
    assert.deepEqual(stored, { entries: ["heron", "otter", "swan"] });
  });

  await t.test("access_rules", () => {
    const printed = example("access_rules");
    assert.match(printed, /^Bob adds a message: allowed\nBob edits his message: allowed\nBob changes the topic: denied /);
    assert.match(printed, /^the host rejected a write: /m);
    assert.deepEqual(JSON.parse(/^Alice has (.*)$/m.exec(printed)[1]), {
      topic: "Lunch",
      messages: { first: { text: "Pizza?" }, second: { text: "Salad" } },
    });
  });

  await t.test("structs", () => {
    assert.equal(example("structs"), "Fence, budget 120\n[x] buy timber\n[ ] dig holes\n");
  });

  await t.test("game_loop", () => assert.match(example("game_loop"), /^alice 1, bob [01]\n[^]*alice 10, bob 10\n$/));

  await t.test("asio", () => assert.equal(example("asio"), "20 C\n21 C\n22 C\n"));

  await t.test("engine", () => checkEngine(join(build, "engine/engine")));

  await t.test("qt_notes", () => {
    const printed = output(join(build, "qt_notes/qt_notes_test"), [], { env: { QT_QPA_PLATFORM: "offscreen" } });
    assert.match(printed, /^ok: a deletion ends the editing$/m);
  });
});

/** Installs the tarball in `project` without a registry: its declared dependencies are links into the checkout. */
function installClient(project) {
  const client = join(project, "node_modules/@syncline/client");
  mkdirSync(client, { recursive: true });
  output("tar", ["-xzf", find("syncline-client-"), "--strip-components=1", "-C", client]);
  const names = [project, client].flatMap((directory) => {
    const manifest = JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));
    return Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies });
  });
  for (const name of new Set(names)) {
    const link = join(project, "node_modules", name);
    if (link === client) continue;
    mkdirSync(dirname(link), { recursive: true });
    symlinkSync(join(repository, "node_modules", name), link);
  }
  return client;
}

test("a copy of the browser editor, built with the npm tarball, shares text and cursors", async (t) => {
  const project = join(work, "examples/browser_editor");
  const client = installClient(project);
  for (const file of ["dist/index.js", "dist/index.d.ts", "LICENSE"]) assert.ok(existsSync(join(client, file)), file);
  const version = JSON.parse(readFileSync(join(client, "package.json"), "utf8")).version;
  assert.equal(version, field(debs.command, "Version"));
  const vite = await import("vite");
  await vite.build({ root: project, logLevel: "error", build: { minify: false } });
  const server = await vite.preview({ root: project, logLevel: "error", preview: { host: "127.0.0.1", port: 0 } });
  t.after(() => server.close());
  const hub = await startHub();
  t.after(() => hub.stop());
  const browser = await launchChromium();
  t.after(() => browser.close());

  const errors = [];
  async function open(name) {
    const page = await browser.newPage();
    page.setDefaultTimeout(2 * DEADLINE);
    page.on("pageerror", (error) => errors.push(error.stack));
    await page.goto(`${server.resolvedUrls.local[0]}?name=${name}&hub=${hub.url}`);
    await page.getByLabel("Notes").click();
    return page;
  }
  const alice = await open("alice");
  await alice.keyboard.type("Hello");
  const bob = await open("bob");
  await bob.getByLabel("Notes").getByText("Hello").waitFor();
  await bob.keyboard.press("Control+End");
  await bob.keyboard.insertText(", Alice");
  await alice.getByLabel("Notes").getByText(", Alice").waitFor();
  await alice.locator(".cm-ySelectionInfo", { hasText: "bob" }).waitFor({ state: "attached" });

  assert.match(await alice.getByRole("status").textContent(), /^alice: connected/);
  assert.equal(await asking(hub).json(["get", "comm://example.org/notes", "/text"]), "Hello, Alice");

  /** Runs a build of examples/c or examples/rust, and types on both sides. Returns what it printed. */
  async function shareWith(language, program) {
    const child = spawn(program, [hub.url], { env: { LD_LIBRARY_PATH: join(root, "usr/lib") }, stdio: ["pipe", "pipe", "inherit"] });
    t.after(() => child.kill("SIGKILL"));
    let printed = "";
    child.stdout.on("data", (text) => (printed += text));
    child.stdin.write(`Grüße from ${language}\n`);
    await alice.getByLabel("Notes").getByText(`Grüße from ${language}`).waitFor();
    await alice.keyboard.insertText(`Hello, ${language}`);
    await when(() => printed.includes(`Hello, ${language}`), (check) => child.stdout.on("data", check), "the browser's text");
    child.stdin.end();
    assert.deepEqual(await once(child, "close"), [0, null]);
    return printed;
  }
  await t.test("the C example shares the browser editor's text", () =>
    shareWith("C", join(buildProject(join(work, "examples/c"), join(root, "usr")), "notes")));
  await t.test("the Rust example shares the browser editor's text", async () => {
    const program = join(work, "rust");
    output("rustc", ["--edition=2021", "-L", join(root, "usr/lib"), join(work, "examples/rust/main.rs"), "-o", program]);
    const printed = await shareWith("Rust", program);
    const text = await asking(hub).json(["get", "comm://example.org/notes", "/text"]);
    assert.ok(printed.endsWith(`length: ${text.length}\n`), printed);
  });
  assert.deepEqual(errors, []);
});
