// A program, writer.cpp, writer.py or c_writer.py, which connects to a Link through a local proxy.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { WebSocketServer } from "ws";
import { temporaryDirectory } from "../../e2e/support/support.mjs";
import { IDIOMS as C_IDIOMS } from "../idioms/c.mjs";
import { IDIOMS as CPP_IDIOMS } from "../idioms/cpp.mjs";
import { IDIOMS as PYTHON_IDIOMS } from "../idioms/python.mjs";
import { Link, roundTrip } from "../world/link.mjs";

/** The process and its proxy, which serve one run after the other. */
export class WriterProcess {
  folder = temporaryDirectory();
  #waiting = [];

  constructor(command) {
    this.command = command;
    this.#spawn();
    this.proxy = new WebSocketServer({ host: "127.0.0.1", port: 0 });
    this.listening = once(this.proxy, "listening");
  }

  #spawn() {
    const [program, ...parameters] = this.command;
    this.ended = null;
    this.child = spawn(program, parameters, { stdio: ["pipe", "pipe", "inherit"] });
    this.child.stdin.on("error", () => {}); // "exit" reports it
    createInterface({ input: this.child.stdout }).on("line", (line) => this.#waiting.shift()(JSON.parse(line)));
    this.child.on("exit", (status, signal) => {
      this.ended = { error: `${program} ended with ${signal ?? status}` };
      for (const answer of this.#waiting.splice(0)) answer(this.ended);
    });
  }

  async killAndRestart() {
    if (this.child.kill("SIGKILL")) await once(this.child, "exit");
    this.#spawn();
  }

  async call(op, parameters) {
    this.child.stdin.write(`${JSON.stringify({ op, ...parameters })}\n`);
    const { result, error, code } = this.ended ?? (await new Promise((resolve) => this.#waiting.push(resolve)));
    if (error) throw Object.assign(new Error(`${op}: ${error}`), { code });
    return result;
  }

  stop() {
    this.child.stdin.end();
    this.proxy.close();
  }
}

/** Without a data file, a program learns the paths of a rejected edit from the message, and not its content. */
function reportsIn(message) {
  const pointers = message.match(/ undone: (.*)\)$/)?.[1].split(", ") ?? [];
  return pointers.map((pointer) => ({ root: "data", path: pointer.split("/").slice(1), pathOnly: true }));
}

class ProgramWriter {
  appVersion = 0;
  /** Its copy is only in its data file. That stays so when the program restarts. */
  isClosed = false;
  /** How many frames it has received. */
  frames = 0;
  #process;
  #socket;
  #reports = [];

  constructor(name, hub, process, { hasFile = true } = {}) {
    Object.assign(this, { name, hub, link: new Link(hub, name) });
    this.#process = process;
    this.file = hasFile ? join(process.folder, "data.db") : "";
    for (const suffix of hasFile ? ["", "-wal", "-shm"] : []) rmSync(this.file + suffix, { force: true });
    process.proxy.removeAllListeners("connection").on("connection", (socket, { url }) => this.#accept(socket, url));
  }

  #accept(socket, path) {
    this.#socket = socket;
    const { send, close } = this.link.attach({
      path,
      protocols: socket.protocol,
      opened() {},
      received: (frame) => {
        this.frames++;
        socket.send(frame);
      },
      closed: () => socket.terminate(),
    });
    socket.on("message", send).on("close", close).on("error", () => {});
  }

  async open() {
    await this.#process.listening;
    const hub = `ws://127.0.0.1:${this.#process.proxy.address().port}`;
    await this.#process.call("start", { hub, identity: `hyperty://example.org/${this.name}`, data: this.file, room: this.hub.room, strict_lists: this.strictLists, app_version: this.appVersion, is_device: this.isDevice, load_on_demand: this.loadsOnDemand && Boolean(this.file) });
    if (!this.isClosed) await this.openCopy();
  }

  async openCopy() {
    this.isClosed = false;
    await this.call("open");
    while (!(await this.call("is open"))) await sleep(1);
  }

  async closeCopy() {
    this.isClosed = true;
    await this.call("close");
  }

  unsubscribe() {
    this.isClosed = true;
    return this.call("unsubscribe");
  }

  forget() {
    this.isClosed = false; // the copy is gone
    return this.call("forget");
  }

  /** Stops the program. Its edits are in the data file, since `settle` saves them. */
  async close({ crash = false } = {}) {
    if (crash) await this.#process.killAndRestart();
    await this.link.cut();
    await this.#process.call("stop");
  }

  read() {
    return this.#process.call("read");
  }

  call(op, parameters) {
    return this.#process.call(op, parameters);
  }

  /** With `throws`, the transaction ends with an exception, which the program catches. */
  async write(idiom, edit, { throws } = {}) {
    const [op, parameters] = idiom(edit);
    await this.call(op, { ...parameters, throws });
  }

  resume() {
    return this.call("resume");
  }

  /** Resolves to the reason why it has failed, or to "". */
  async signOut(timeout) {
    const reason = await this.call("sign out", { value: timeout });
    if (!reason) this.isClosed = false; // the copy is gone
    return reason;
  }

  undo(direction) {
    return this.#process.call(direction);
  }

  setPresence(value) {
    return this.call("set presence", { value });
  }

  async presence() {
    return { states: await this.call("presence") };
  }

  reconnect() {
    return this.call("reconnect");
  }

  mayWrite() {
    return this.call("may write");
  }

  endReason() {
    return this.call("end reason");
  }

  takeReports() {
    return this.#reports.splice(0);
  }

  /** Waits until the program is connected, has handled its frames, and has sent what follows from them. */
  async settle() {
    while (!this.link.isAttached && !this.#process.ended) await sleep(1);
    await roundTrip(this.#socket);
    if (this.file) this.#reports.push(...(await this.#process.call("save")));
    else this.#reports.push(...(await this.#process.call("notices")).flatMap(reportsIn));
    await roundTrip(this.#socket);
  }

  async hasCaughtUp() {
    const done = await this.#process.call("catch up");
    await this.settle();
    return done;
  }

  /** Its timers run on real time. */
  wait() {
    return sleep(1);
  }
}

export class CppWriter extends ProgramWriter {
  idioms = CPP_IDIOMS;

  /** Copies the struct from its view, for a later assignment. */
  async copy() {
    await this.call("copy");
    return this.read();
  }
}

export class CWriter extends ProgramWriter {
  idioms = C_IDIOMS;
}

export class PythonWriter extends ProgramWriter {
  idioms = PYTHON_IDIOMS;
}
