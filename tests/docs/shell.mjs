// A reader's terminals: shell scripts that run in one directory, with Syncline installed.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { temporaryDirectory, within } from "../e2e/support/support.mjs";

const MODULES = fileURLToPath(new URL("../../node_modules", import.meta.url));
/** The npm packages that a page may tell its reader to install, Node's stand-ins for IndexedDB and the DOM, and a JWT library. */
const PACKAGES = [
  "@syncline/client", "yjs", "y-websocket", "ws", "vite", "@hocuspocus/provider", "@y-sweet/client", "@tiptap", "standardwebhooks",
  "fake-indexeddb", "jsdom", "jose",
];

/** Writes a file, and creates its directory if needed. */
export function write(path, text, options) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, options);
}

function link(target, path) {
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path);
}

/** A script in its own process group. Its output goes to a file, which its background jobs can keep open. */
class Job {
  #log;
  #child;

  constructor(script, log, { cwd, env, stdin }) {
    this.#log = log;
    const output = openSync(log, "w");
    // stdbuf: programs flush each line, as they do in a terminal.
    const args = ["-oL", "bash", "-e", "-c", script];
    this.#child = spawn("stdbuf", args, { cwd, env, detached: true, stdio: [stdin, output, output] });
    closeSync(output);
    this.exited = once(this.#child, "exit").then(([status, signal]) => (this.status = status ?? signal));
  }

  get output() {
    return readFileSync(this.#log, "utf8");
  }

  signal(name) {
    try {
      process.kill(-this.#child.pid, name);
    } catch (error) {
      if (error.code !== "ESRCH") throw error;
    }
  }

  /** Sends Ctrl-C and waits for the script to end. */
  async interrupt() {
    this.signal("SIGINT");
    await within(this.exited, "exit after Ctrl-C");
  }
}

export class Shell {
  jobs = [];
  /** Holds the reader's directory, and everything that the reader does not see. */
  home = temporaryDirectory();
  cwd = join(this.home, "reader");
  #env;
  #onExit = () => this.close();

  /** `prefix` holds the installed Syncline. The ports replace the default ports of the hub and of Vite. */
  constructor(prefix, { hubPort, vitePort }) {
    const bin = join(this.home, "node_modules/.bin");
    const wrapper = `#!/bin/bash
      [[ $1 =~ ^(hub|demo)$ && $* != *--listen* ]] && set -- "$@" --listen 127.0.0.1:${hubPort}
      exec "${prefix}/bin/syncline" "$@"\n`;
    write(join(bin, "syncline"), wrapper, { mode: 0o755 });
    link(join(bin, "syncline"), join(this.cwd, "build/release/syncline"));
    const vite = `#!/bin/bash
      [[ $1 != build && $* != *--port* ]] && set -- "$@" --port ${vitePort}
      exec "${MODULES}/.bin/vite" "$@"\n`;
    write(join(bin, "vite"), vite, { mode: 0o755 });
    for (const name of PACKAGES) link(join(MODULES, name), join(this.home, "node_modules", name));
    const preload = join(this.home, "websocket.cjs");
    write(preload, 'globalThis.WebSocket ??= require("ws").WebSocket;\n');

    const inherited = Object.entries(process.env).filter(([name]) => !/^SYNCLINE_|_proxy$/i.test(name));
    this.#env = {
      ...Object.fromEntries(inherited),
      PATH: `${bin}:${process.env.PATH}`,
      CMAKE_PREFIX_PATH: prefix,
      PKG_CONFIG_PATH: join(prefix, "lib/pkgconfig"),
      NODE_OPTIONS: `--require ${preload}`,
      NO_COLOR: "1",
      SYNCLINE_HUB: `ws://127.0.0.1:${hubPort}`,
      npm_config_offline: "true",
    };
    process.on("exit", this.#onExit);
  }

  /** Starts a script and returns its job. Its standard input stays open, as a terminal's does. */
  start(script, stdin = "pipe") {
    const job = new Job(script, join(this.home, `${this.jobs.length}.log`), { cwd: this.cwd, env: this.#env, stdin });
    this.jobs.push(job);
    return job;
  }

  /** Runs a script to its end and returns its job. Later scripts inherit its directory, functions and exported variables. */
  async run(script) {
    const saved = join(this.home, "environment");
    const job = this.start(`trap 'export -f $(compgen -A function) >/dev/null; env -0 >"${saved}"' EXIT\n${script}`, "ignore");
    // Long enough to compile a program on a loaded machine.
    await within(job.exited, "exit", 300_000).catch((error) => {
      throw new Error(`${error.message}; output:\n${job.output}`);
    });
    const variables = readFileSync(saved, "utf8").split("\0").filter(Boolean);
    this.#env = Object.fromEntries(variables.map((variable) => variable.split(/=(.*)/s, 2)));
    this.cwd = this.#env.PWD;
    return job;
  }

  /** Kills every process that the scripts started. */
  close() {
    process.off("exit", this.#onExit);
    for (const job of this.jobs.splice(0)) job.signal("SIGKILL");
  }
}
