// Runs the Python worker of docs/guides/conditional-writes.md behind a relay that can delay or lose its edits.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { WebSocket, WebSocketServer } from "ws";
import { freePort } from "../e2e/support/free_ports.mjs";
import { command } from "../e2e/support/support.mjs";
import { until } from "../support/until.mjs";

export const SECTION = readFileSync("docs/guides/conditional-writes.md", "utf8").split("## Build a job queue")[1];
const [, SOURCE] = SECTION.match(/```python\n(.*?)```/s);
export const GUIDE_LEASE = Number(SOURCE.match(/^LEASE = (\d+)/m)[1]);

/** The first byte of a message is its type (docs/reference/protocol.md). */
const CONDITIONAL_EDIT = 56;
const VALUE = 43;

function kindOf(message) {
  if (message[0] !== CONDITIONAL_EDIT) return "other";
  return message.includes("result") ? "result" : "claim";
}

/** `hold` and `lose` name a kind of edit: "claim" or "result". */
class Relay {
  /** The edits that wait for `release()`. */
  held = [];
  /** The number of answers that it has lost. */
  lost = 0;
  port;
  #hubUrl;
  #hold;
  #lose;
  #server;

  /** It holds back each edit of the kind `hold`, and disconnects instead of answering the first of the kind `lose`. */
  constructor(hubUrl, { hold, lose }) {
    [this.#hubUrl, this.#hold, this.#lose] = [hubUrl, hold, lose];
  }

  async open() {
    this.port ??= await freePort();
    this.#server = new WebSocketServer({ host: "127.0.0.1", port: this.port });
    this.#server.on("connection", (worker) => this.#serve(worker));
    await once(this.#server, "listening");
  }

  close() {
    this.#server.close();
    for (const worker of this.#server.clients) worker.terminate();
  }

  release() {
    this.#hold = undefined;
    for (const send of this.held.splice(0)) send();
  }

  #serve(worker) {
    const hub = new WebSocket(this.#hubUrl, worker.protocol);
    const opened = new Promise((done) => hub.on("open", done));
    const disconnect = () => [worker, hub].forEach((socket) => socket.terminate());
    for (const socket of [worker, hub]) socket.on("close", disconnect).on("error", disconnect);
    let losesAnswer = false;
    worker.on("message", (message) => {
      const send = () => void opened.then(() => hub.send(message));
      losesAnswer ||= this.lost === 0 && kindOf(message) === this.#lose;
      if (kindOf(message) === this.#hold) this.held.push(send);
      else send();
    });
    hub.on("message", (message) => {
      if (!losesAnswer || message[0] !== VALUE) return worker.send(message);
      this.lost++;
      disconnect();
    });
  }
}

export class Worker {
  #output = "";
  #child;

  /** Starts a worker that ends with the test `t`. Only its address and its `lease` differ from the guide. */
  static async start(t, hub, { lease = GUIDE_LEASE, ...faults } = {}) {
    const relay = new Relay(hub.url, faults);
    await relay.open();
    const worker = new Worker(relay, lease);
    t.after(() => worker.kill());
    return worker;
  }

  constructor(relay, lease) {
    this.relay = relay;
    const source = SOURCE.replace("4455", relay.port).replace(/^LEASE = \d+/m, `LEASE = ${lease}`);
    const env = { PYTHONPATH: resolve(dirname(command), "python/site") };
    this.#child = spawn(resolve("build/python/bin/python"), ["-c", source], { env });
    for (const stream of [this.#child.stdout, this.#child.stderr]) stream.on("data", (text) => (this.#output += text));
  }

  /** The names of the jobs that it has run, in order. */
  get ran() {
    return [...this.#output.matchAll(/^running (.*)\n/gm)].map(([, name]) => name);
  }

  get retries() {
    return this.#output.match(/^retrying: /gm)?.length ?? 0;
  }

  /** Waits until `condition` holds. Fails if the worker has exited. */
  until(condition, what) {
    const check = () => {
      assert.equal(this.#child.exitCode, null, `the worker has exited:\n${this.#output}`);
      return condition();
    };
    return until(check, () => `${what}. The worker has printed:\n${this.#output}`);
  }

  kill() {
    this.#child.kill("SIGKILL");
    this.relay.close();
  }
}
