// What the end-to-end scripts share: the command under test, hubs with a data directory of their
// own, and waiting for conditions with a deadline. Every script is called with the path of the
// command and is a node:test file of its own.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { WebSocket } from "ws";
import { Syncer } from "@syncline/client";
import { DEADLINE } from "../../support/until.mjs";
import { freePort } from "./free_ports.mjs";
import { startWatchdog } from "./watchdog.mjs";

export const command = process.argv[2];
if (!command) {
  console.error(`usage: node ${process.argv[1]} PATH-OF-SYNCLINE`);
  process.exit(2);
}

/** The Running of each live child process. */
const children = new Map();
const waits = new Set();
const directories = new Set();

/** A process that a failed test has left would keep the script running until its timeout. */
export function killChildren() {
  for (const child of children.keys()) child.kill("SIGKILL");
}

process.on("exit", () => {
  killChildren();
  for (const directory of directories) rmSync(directory, { recursive: true, force: true });
});

// ctest sets this to the test's timeout in seconds.
if (process.env.SYNCLINE_E2E_TIMEOUT) {
  startWatchdog(Number(process.env.SYNCLINE_E2E_TIMEOUT), () => [
    ...[...waits].map(({ what }) => `waiting for: ${what}`),
    ...[...children.values()].map(({ name, stderr }) => `running: ${name}\n${stderr.slice(-1000).trimEnd()}`),
  ]);
}

export function temporaryDirectory() {
  const made = mkdtempSync(join(tmpdir(), "syncline-e2e-"));
  directories.add(made);
  return made;
}

/** Rejects when `promise` takes longer than the deadline; `what` says what was waited for. */
export function within(promise, what, ms = DEADLINE) {
  let timer;
  const late = new Promise((_, reject) => {
    timer = setTimeout(() => reject(new Error(`after ${ms} ms still no ${what}`)), ms);
  });
  const wait = { what };
  waits.add(wait);
  return Promise.race([promise, late]).finally(() => {
    clearTimeout(timer);
    waits.delete(wait);
  });
}

/** Resolves when `condition` holds: asked now, and whenever `subscribe` calls back. */
export function when(condition, subscribe, what) {
  return within(
    new Promise((resolve) => {
      const check = () => condition() && resolve();
      subscribe(check);
      check();
    }),
    what,
  );
}

/** Resolves when `condition` holds for the object, asked at each of its changes. */
export function holds(object, condition, what) {
  return when(
    () => condition(object.toJSON()),
    (check) => ["changed", "rebuilt", "synced", "access"].forEach((name) => object.on(name, check)),
    what,
  );
}

/** A running process, line by line. */
export class Running {
  lines = [];
  stderr = "";
  #listeners = new Set();

  /** `input`: what its standard input holds; nothing by default. `through`: a program that starts it. */
  constructor(args, env = {}, input = undefined, through = [], executable = command) {
    this.name = `syncline ${args.join(" ")}`;
    const stdin = input === undefined ? "ignore" : "pipe";
    const [program, ...words] = [...through, executable, ...args];
    this.child = spawn(program, words, { env: { ...process.env, ...env }, stdio: [stdin, "pipe", "pipe"] });
    if (input !== undefined) this.child.stdin.end(input);
    children.set(this.child, this);
    let rest = "";
    this.child.stdout.setEncoding("utf8").on("data", (text) => {
      const lines = text.split("\n");
      lines[0] = rest + lines[0];
      rest = lines.pop();
      this.lines.push(...lines);
      this.#tell();
    });
    this.child.stderr.setEncoding("utf8").on("data", (text) => {
      this.stderr += text;
      this.#tell();
    });
    this.exited = new Promise((resolve) => {
      this.child.on("error", (error) => {
        this.stderr += String(error);
        resolve({ status: -1, signal: null });
      });
      this.child.on("close", (status, signal) => {
        children.delete(this.child);
        this.over = true;
        resolve({ status, signal });
        this.#tell();
      });
    });
  }

  #tell() {
    for (const listener of this.#listeners) listener();
  }

  /** Resolves to what `find` returns, once that is something; asked at each output. */
  async until(find, what) {
    let found;
    await when(
      () => {
        found = find(this);
        if (!found && this.over) throw new Error(`${this.name} ended: ${this.stderr}`);
        return found;
      },
      (check) => this.#listeners.add(check),
      `${what} from ${this.name}: ${this.stderr}`,
    );
    return found;
  }

  async stop(signal = "SIGTERM") {
    this.child.kill(signal);
    return within(this.exited, `end of ${this.name} after ${signal}`);
  }
}

/** Runs a command to its end. */
export async function run(args, env = {}, input = undefined, executable = command) {
  const running = new Running(args, env, input, [], executable);
  const { status } = await within(running.exited, `end of ${running.name}`);
  return { status, stdout: running.lines.join("\n"), stderr: running.stderr };
}

/** A hub (or the demo) on the given port, or on one that stays reserved for its restart. */
export async function startHub({ data = temporaryDirectory(), port, mode = "hub", more = [], through = [], executable } = {}) {
  const args = [mode, "--listen", `127.0.0.1:${port ?? (await freePort())}`, "--data", data, ...more];
  const hub = new Running(args, {}, undefined, through, executable);
  // The hub says so in its log, the demo in its introduction.
  const address = mode === "demo" ? /http:\/\/127\.0\.0\.1:(\d+)\// : /listening on 127\.0\.0\.1:(\d+)/;
  const [, number] = await hub.until(({ lines, stderr }) => address.exec(stderr + lines.join("\n")), "its address");
  hub.port = Number(number);
  hub.data = data;
  hub.executable = executable;
  hub.url = `ws://127.0.0.1:${number}`;
  hub.env = { SYNCLINE_HUB: hub.url };
  return hub;
}

export const as = (name) => ["--identity", `hyperty://example.org/${name}`];

/** An object's URL that no other test of the file uses. */
export const unique = (() => {
  let n = 0;
  return (name = "object") => `comm://example.org/${name}-${++n}`;
})();

/** Commands to one hub. */
export function asking(hub) {
  /** Succeeds, and says nothing on standard error but what every restore says. */
  async function ok(args, input) {
    const { status, stdout, stderr } = await run(args, hub.env, input, hub.executable);
    assert.equal(status, 0, `syncline ${args.join(" ")}: ${stderr}`);
    assert.equal(args[0] === "restore" ? stderr.replace(/.*later kicks are undone.*\n/, "") : stderr, "");
    return stdout;
  }
  /** Fails with status 1 and one line. */
  async function fails(args, why) {
    const { status, stdout, stderr } = await run(args, hub.env, undefined, hub.executable);
    assert.equal(status, 1, `syncline ${args.join(" ")}: ${stdout}${stderr}`);
    assert.equal(stdout, "");
    assert.match(stderr, /^syncline: .*\n$/);
    assert.match(stderr, why);
  }
  return { ok, fails, json: async (args) => JSON.parse(await ok(args)) };
}

/** Options of every syncer that these helpers make. A file that tests moves in plain lists sets `strictLists` to false. */
export const syncerDefaults = {};

/** A test may leave unsent or rejected edits behind. js_true_results.mjs has the errors of `close`. */
export class TestSyncer extends Syncer {
  close() {
    return super.close().catch((error) => (error.code === 500 ? Promise.reject(error) : undefined));
  }
}

export function syncer(hub, name, options = {}) {
  return new TestSyncer({ identity: `hyperty://example.org/${name}`, url: hub.url, WebSocket, ...syncerDefaults, ...options });
}
