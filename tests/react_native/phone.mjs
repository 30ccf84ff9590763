// Runs a bundle in the `hermes` command, which evaluates each line of its input, and carries out what prelude.js asks for.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { EventEmitter } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { WebSocket } from "ws";
import { SqliteProcess } from "../e2e/support/sqlite_process.mjs";
import { within } from "../e2e/support/support.mjs";
import { becomes, until } from "../support/until.mjs";
import { HERE, PACKAGES } from "./project.mjs";

/** The address in the guide. */
const GUIDE_HOST = "192.168.1.20:4455";

const ascii = (value) => JSON.stringify(value).replace(/[\x7f-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);

/** It emits the operations that it does not know itself. */
export class Phone extends EventEmitter {
  /** Uncaught exceptions and unhandled rejections. */
  crashes = [];
  #hermes;
  #database;
  #hub;
  #sockets = new Map();
  #calls = new Map();

  /** `database` is a path. `hub` gets the connections to the guide's address. */
  constructor({ bundle, database, hub, isOnline = true }) {
    super();
    this.isOnline = isOnline;
    this.#hub = hub;
    this.#database = new SqliteProcess(database);
    this.#hermes = spawn(join(PACKAGES, "hermes-engine-cli/linux64-bin/hermes"), ["-w", "-Xmicrotask-queue", "-prompt=", "-prompt2="], { stdio: ["pipe", "pipe", "inherit"] });
    this.#hermes.stdin.on("error", () => {});
    createInterface({ input: this.#hermes.stdout }).on("line", (line) => {
      if (this.#hermes.killed || line === "undefined") return;
      if (line.startsWith("@")) this.#handle(JSON.parse(line.slice(1)));
      else this.crashes.push(line);
    });
    for (const script of [join(HERE, "prelude.js"), bundle]) this.#evaluate(`(0, eval)(${ascii(readFileSync(script, "utf8"))})`);
  }

  /** Calls a function of app/steps.js. */
  do(step, ...parameters) {
    const id = this.#calls.size;
    this.#send({ step, id, parameters });
    return within(new Promise((resolve, reject) => this.#calls.set(id, { resolve, reject })), `answer to ${step}`);
  }

  /** Waits until a step returns `expected`. */
  async shows(step, expected) {
    await becomes(() => this.do(step), expected);
  }

  setOnline(isOnline) {
    this.isOnline = isOnline;
    if (isOnline) return this.do("call", "reconnect");
    for (const socket of this.#sockets.values()) socket.terminate();
    return until(async () => (await this.do("state")).state !== "connected", "the lost connection");
  }

  /** The app goes to the background, where its sockets die without an event, and returns. */
  sleepAndWake() {
    this.#send({ event: "appStateDidChange", body: { app_state: "background" } });
    for (const socket of this.#sockets.values()) socket.removeAllListeners().on("error", () => {}).terminate();
    this.#send({ event: "appStateDidChange", body: { app_state: "active" } });
  }

  /** Kills Hermes and SQLite, which are one process on a phone. */
  async kill() {
    this.#hermes.kill("SIGKILL");
    for (const socket of this.#sockets.values()) socket.terminate();
    await this.#database.kill();
    assert.deepEqual(this.crashes, []);
  }

  #evaluate(code) {
    this.#hermes.stdin.write(`void ${code}\n`);
  }

  #send(message) {
    this.#evaluate(`receive(${ascii(message)})`);
  }

  #handle(message) {
    const { op, id } = message;
    const reply = (result) => this.#send({ id, ...result });
    switch (op) {
      case "done": return message.error ? this.#calls.get(id).reject(Object.assign(new Error(), message.error)) : this.#calls.get(id).resolve(message.value);
      case "crash": return this.crashes.push(message.text);
      case "timer": return setTimeout(reply, message.ms).unref();
      case "sql": return this.#database.query(message.sql, message.parameters).then((value) => reply({ value }), (error) => reply({ error: error.message }));
      case "connect": return this.#connect(message);
      case "send": return this.#sockets.get(id)?.send(Buffer.from(message.data, "base64"), () => {});
      case "close": return this.#sockets.get(id)?.close(message.code, message.reason);
      default:
        this.emit(op, message);
        if (id) reply();
    }
  }

  #connect({ id, url, protocols }) {
    const emit = (event, body) => this.#send({ event, body: { id, ...body } });
    if (!this.isOnline) return emit("websocketFailed", { message: "no network" });
    const target = new URL(url.replace(GUIDE_HOST, `127.0.0.1:${this.#hub.port}`));
    assert.equal(target.hostname, "127.0.0.1");
    // React Native sends the hub's own origin.
    const socket = new WebSocket(target, protocols, { origin: `http://${target.host}` });
    this.#sockets.set(id, socket);
    socket.on("open", () => emit("websocketOpen", { protocol: socket.protocol }));
    socket.on("message", (data) => emit("websocketMessage", { type: "binary", data: data.toString("base64") }));
    socket.on("error", () => {});
    // Without a close frame, it reports a failure.
    socket.on("close", (code, reason) => (code === 1006 ? emit("websocketFailed", { message: "lost" }) : emit("websocketClosed", { code, reason: String(reason) })));
  }
}
