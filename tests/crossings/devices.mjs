// Each kind of storage, against each way in which a user leaves a device. README.md explains the table.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { keyFile, tokenOf } from "../e2e/hub_key.mjs";
import { DEADLINE, startHub, temporaryDirectory, unique } from "../e2e/support.mjs";
import { Cable } from "./data/cable.mjs";
import { patterns } from "./data/options.mjs";
import { Program } from "./data/program.mjs";

const ANN = "hyperty://example.org/ann";

const ROWS = [
  { language: "javascript" },
  { language: "javascript", storage: "IndexedDB" },
  { language: "javascript", storage: "fileStorage", isFile: true },
  { language: "javascript", storage: "own storage" },
  ...["c", "cpp", "python"].flatMap((language) => [{ language }, { language, storage: "data file", isFile: true, hasOneUser: true }]),
  { language: "python", storage: "delayed data file", isFile: true, hasOneUser: true, options: { save_interval: 0.5, merge_when_slow: true } },
  { language: "python", storage: "encrypted data file", isFile: true, hasOneUser: true, options: { data_key: "07".repeat(32) } },
];

/** Each begins with Ann offline. She has a copy with `cell.secret`, and has not sent her edit `cell.note`. */
const COLUMNS = {
  async "sign-out"(cell) {
    await cell.leave();
    // Without a data file, a syncer of C++ or Python cannot even name its identity. C's token callback never can.
    const code = (cell.row.storage && cell.row.language !== "c") || cell.row.language === "javascript" ? /^401/ : /^400/;
    await assert.rejects(cell.start("").then(() => cell.call("subscribe")), { code });
    if (cell.isRunning) assert.deepEqual(await cell.call("objects"), []);
    await cell.expectReturn({ hasNote: !!cell.row.storage });
  },

  async "another user's token"(cell) {
    await cell.call("set token", { value: tokenOf("bob") });
    cell.cable.plug();
    await eventually(() => cell.call("connection error"), "401 other_identity");
    assert.equal(await cell.noteOnHub(), undefined);
    await cell.call("set token", { value: tokenOf("ann") });
    await eventually(() => cell.noteOnHub(), cell.note);
  },

  async "another user's start"(cell) {
    await cell.leave();
    if (cell.row.hasOneUser) {
      await assert.rejects(cell.start(tokenOf("bob")), { code: "409 other_identity" });
    } else {
      await cell.start(tokenOf("bob"));
      assert.deepEqual(await cell.call("objects"), []);
      await cell.call("subscribe");
      await cell.call("catch up");
    }
    await cell.expectReturn({ hasNote: !!cell.row.storage });
  },

  async kick(cell) {
    await carl.kick(cell.url, ANN);
    cell.cable.plug();
    await eventually(() => cell.call("objects"), []);
    if (cell.row.storage) assert.deepEqual(await cell.call("reports"), ["403 kicked"]);
    await cell.leave();
    await cell.expectGone(cell.secret);
    await carl.invite(cell.url, ANN);
    await cell.expectReturn({ hasNote: false });
  },

  async forget(cell) {
    // Without a data file, `unsubscribe` waits for the hub, so there the edit is sent.
    const isSent = !cell.row.storage && cell.row.language !== "javascript";
    if (isSent) cell.cable.plug();
    await cell.call("forget");
    await cell.leave();
    await cell.expectGone(cell.secret, cell.note);
    if (!isSent) await cell.expectReturn({ hasNote: false });
  },

  async wipe(cell) {
    await cell.call("wipe");
    await assert.rejects(cell.call("objects"), { code: /^503/ });
    await cell.expectGone(cell.secret, cell.note, cell.url, ANN);
    await cell.leave();
    await cell.expectReturn({ hasNote: false });
  },
};

class Cell {
  url = unique();
  secret = randomUUID();
  note = randomUUID();
  cable = new Cable();
  isRunning = false;
  #folder = temporaryDirectory();

  constructor(row, program) {
    Object.assign(this, { row, program });
  }

  async prepare() {
    this.cable.target = hub.port;
    await this.cable.listen();
    await carl.create(this.url, { secret: this.secret, log: [] }, { access: "open" });
    await this.start(tokenOf("ann"));
    await this.call("subscribe");
    this.cable.unplug();
    await eventually(() => this.call("connected"), false);
    await this.call("assign", { path: ["note"], value: this.note });
    assert.deepEqual(await this.call("objects"), [this.url]);
    // This shows that `expectGone` would find them.
    if (this.row.storage && !this.row.options?.data_key) await eventually(() => this.#stored(this.secret, this.note), [this.secret, this.note]);
  }

  call(op, fields) {
    return this.program.call(op, { url: this.url, ...fields });
  }

  async start(token) {
    const { language, storage } = this.row;
    const data = storage && join(this.#folder, "device.db");
    await this.program.start({ hub: `ws://127.0.0.1:${this.cable.port}`, token, data, ...this.row.options, ...(language === "javascript" && { storage }) });
    this.isRunning = true;
  }

  /** Closes the syncer. The hub is in reach afterwards. */
  async leave() {
    if (this.isRunning) await this.program.stop();
    this.isRunning = false;
    this.cable.plug();
  }

  async noteOnHub() {
    return (await carl.read(this.url)).note;
  }

  /** The hub lacks Ann's edit so far. When she signs in again, she has her copy and sends the edit, or has neither. */
  async expectReturn({ hasNote }) {
    await this.leave();
    assert.equal(await this.noteOnHub(), undefined);
    await this.start(tokenOf("ann"));
    // The C API cannot list stored objects, so its driver lists the open ones.
    if (this.row.language !== "c") assert.deepEqual(await this.call("objects"), hasNote ? [this.url] : []);
    await this.call("subscribe");
    await this.call("catch up");
    assert.equal(await this.noteOnHub(), hasNote ? this.note : undefined);
  }

  async expectGone(...texts) {
    if (this.row.storage) assert.deepEqual(await this.#stored(...texts), []);
  }

  /** Those of `texts` that are in the storage, or in any file beside it. */
  async #stored(...texts) {
    const files = readdirSync(this.#folder, { withFileTypes: true }).filter((entry) => entry.isFile());
    const content = this.row.isFile ? Buffer.concat(files.map(({ name }) => readFileSync(join(this.#folder, name)))) : await this.call("stored");
    return texts.filter((text) => content.includes(text));
  }
}

async function eventually(read, expected) {
  const end = Date.now() + DEADLINE;
  while (Date.now() < end && !isDeepStrictEqual(await read(), expected)) await sleep(20);
  assert.deepEqual(await read(), expected);
}

const hub = await startHub({ more: ["--auth", keyFile] });
const carl = new Syncer({ url: hub.url, token: tokenOf("carl", 3600), WebSocket });
const programs = Object.fromEntries(ROWS.map(({ language }) => [language, new Program("Ann", language)]));
test.after(async () => {
  for (const program of Object.values(programs)) program.close();
  await carl.close();
  await hub.stop();
});

for (const row of ROWS) {
  for (const [column, play] of Object.entries(COLUMNS)) {
    const name = `${column}: ${row.language}, ${row.storage ?? "no storage"}`;
    if (!patterns.every((pattern) => pattern.test(name))) continue;
    test(name, async (t) => {
      const cell = new Cell(row, programs[row.language]);
      t.after(() => cell.leave().finally(() => cell.cable.close()));
      await cell.prepare();
      await play(cell);
    });
  }
}
