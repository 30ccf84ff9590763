// One user's process, which runs a driver. It serves one column after the other, each with a new syncer.
import assert from "node:assert/strict";
import { dirname } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { command, within } from "../../e2e/support/support.mjs";
import { WriterProcess } from "../../ledger/writers/program.mjs";
import { DEADLINE } from "../../support/until.mjs";
import { driver } from "./options.mjs";

const file = (path) => fileURLToPath(new URL(path, import.meta.url));
const tree = dirname(command);
const python = file("../../../build/python/bin/python");

/** The command of each language's driver. */
export const LANGUAGES = {
  cpp: [driver ?? `${tree}/tests/crossings/crossings_driver`],
  python: ["env", `PYTHONPATH=${tree}/python/site`, python, file("drivers/driver.py")],
  javascript: [process.execPath, file("drivers/driver.mjs")],
  c: ["env", `PYTHONPATH=${file("../../ledger")}`, python, "-B", file("drivers/c_driver.py"), `${tree}/clients/c/libsyncline-c.so`],
};

export class Program {
  /** The requests that `saveAndDie` makes first. */
  lastWrites = [];
  #process = null;

  constructor(name, language) {
    Object.assign(this, { name, language });
  }

  /** A JavaScript program can neither host objects nor be a peer. */
  get isOnlyClient() {
    return this.language === "javascript";
  }

  /** Starts a syncer with these options, in a new process if the last one has ended. */
  async start(options) {
    if (this.#process?.ended) this.close();
    this.#process ??= new WriterProcess(LANGUAGES[this.language]);
    await this.call("start", { value: { ...options, ...this.columnOptions } });
  }

  /** Waits longer than the driver's own requests, whose errors are more exact. */
  call(op, { url = "", path = [], value = null } = {}) {
    return within(this.#process.call(op, { url, path, value }), `answer to ${this.name}'s "${op}"`, 2 * DEADLINE);
  }

  /** The process kills itself as soon as `save()` returns, so it cannot store anything later. */
  saveAndDie() {
    return assert.rejects(this.call("save and die", { value: this.lastWrites.splice(0) }), /ended with SIGKILL/);
  }

  async stop() {
    if (this.#process && !this.#process.ended) await this.call("stop");
  }

  close() {
    this.#process?.stop();
    this.#process = null;
  }
}
