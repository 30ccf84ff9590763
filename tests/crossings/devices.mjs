// Each kind of storage, against each way in which a user leaves a device. README.md explains the table.
import assert from "node:assert/strict";
import { createHmac, randomUUID } from "node:crypto";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { run, startHub, temporaryDirectory, unique } from "../e2e/support/support.mjs";
import { becomes, DEADLINE } from "../support/until.mjs";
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
  ...["c", "cpp", "python"].map((language) => ({ language, storage: "closed copy", isFile: true, hasOneUser: true, closes: true, options: { load_on_demand: true } })),
];

/** Each begins with Ann offline. She has a copy with `cell.secret`, and has not sent her edit `cell.note`. */
const COLUMNS = {
  async "sign-out"(cell) {
    await cell.leave("409 unsent_edits");
    // Without a data file, a syncer of C++ or Python cannot even name its identity. C's token callback never can.
    const code = (cell.row.storage && cell.row.language !== "c") || cell.row.language === "javascript" ? /^401/ : /^400/;
    await assert.rejects(cell.start("").then(() => cell.call("subscribe")), { code });
    if (cell.isRunning) assert.deepEqual(await cell.call("objects"), []);
    await cell.expectReturn({ hasNote: !!cell.row.storage });
  },

  async "another user's token"(cell) {
    await cell.call("set token", { value: tokenOf("bob") });
    cell.cable.plug();
    await becomes(() => cell.call("connection error"), "401 other_identity");
    assert.equal(await cell.noteOnHub(), undefined);
    await cell.call("set token", { value: tokenOf("ann") });
    await becomes(() => cell.noteOnHub(), cell.note);
  },

  async "another user's token after an empty one"(cell) {
    await cell.call("set token", { value: "" });
    cell.cable.plug();
    await becomes(() => cell.call("connection error"), "401 unauthenticated");
    await cell.call("assign", { path: ["note"], value: "later" });
    await cell.call("set token", { value: tokenOf("bob") });
    await becomes(() => cell.call("connection error"), "401 other_identity");
    assert.equal(await cell.noteOnHub(), undefined);
    await cell.call("set token", { value: tokenOf("ann") });
    await becomes(() => cell.noteOnHub(), "later");
  },

  async "another user's start"(cell) {
    await cell.leave("409 unsent_edits");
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

  async "another user's offline start"(cell) {
    await cell.leave();
    cell.cable.refuse();
    if (cell.row.hasOneUser) await assert.rejects(cell.start(tokenOf("bob")), { code: "409 other_identity" });
    else assert.deepEqual(await cell.start(tokenOf("bob")).then(() => cell.call("objects")), []);
    await cell.leave();
    cell.cable.refuse();
    await cell.start(tokenOf("ann", -600));
    await cell.call("subscribe");
    assert.equal(await cell.call("read", { path: ["note"] }), cell.note);
    await cell.expectReturn({ hasNote: true });
  },

  async "another user's offline start after a short run"(cell) {
    await cell.call("wipe");
    await cell.leave();
    await cell.start(tokenOf("ann"));
    await cell.leave();
    cell.cable.refuse();
    if (cell.row.hasOneUser) await assert.rejects(cell.start(tokenOf("bob")), { code: "409 other_identity" });
    else assert.deepEqual(await cell.start(tokenOf("bob")).then(() => cell.call("objects")), []);
  },

  async "another user's offline start after a first run offline"(cell) {
    await cell.call("wipe");
    await cell.leave();
    cell.cable.refuse();
    await cell.start(tokenOf("ann"), { identity: ANN });
    await cell.leave();
    cell.cable.refuse();
    if (cell.row.hasOneUser) await assert.rejects(cell.start(tokenOf("bob")), { code: "409 other_identity" });
    else assert.deepEqual(await cell.start(tokenOf("bob")).then(() => cell.call("objects")), []);
    await cell.leave();
    cell.cable.refuse();
    await cell.start(tokenOf("ann", -600));
  },

  async kick(cell) {
    await carl.kick(cell.url, ANN);
    cell.cable.plug();
    await becomes(() => cell.call("objects"), []);
    if (cell.row.storage) assert.deepEqual(await cell.call("reports"), ["403 kicked"]);
    await cell.leave("403 kicked");
    await cell.expectGone(cell.secret);
    await carl.invite(cell.url, ANN);
    await cell.expectReturn({ hasNote: false });
  },

  async forget(cell) {
    await cell.call("forget");
    await cell.leave();
    await cell.expectGone(cell.secret, cell.note);
    await cell.expectReturn({ hasNote: false });
  },

  async wipe(cell) {
    await cell.call("wipe");
    await cell.expectWiped();
    await cell.expectReturn({ hasNote: false });
  },

  async "safe sign-out"(cell) {
    await assert.rejects(cell.call("sign out", { value: 10 }), { code: "409 unsent_edits" });
    assert.equal(await cell.call("read", { path: ["note"] }), cell.note);
    cell.cable.plug();
    await cell.call("sign out", { value: DEADLINE });
    assert.equal(await cell.noteOnHub(), cell.note);
    await cell.expectWiped();
  },

  async "safe sign-out on a dead link"(cell) {
    cell.cable.plug();
    await becomes(() => cell.call("connected"), true);
    await cell.call("catch up");
    cell.cable.stall();
    await cell.call("assign", { path: ["note"], value: "later" });
    await assert.rejects(cell.call("sign out", { value: 10 }), { code: "409 unsent_edits" });
    cell.cable.plug();
    await cell.call("catch up");
    // With no edit left, it needs no hub.
    cell.cable.unplug();
    await cell.call("sign out", { value: DEADLINE });
    assert.equal(await cell.noteOnHub(), "later");
    await cell.expectWiped();
  },

  async "safe sign-out before an upgrade"(cell) {
    await carl.setSchema(cell.url, {}, { minAppVersion: 2 });
    cell.cable.plug();
    for (let attempt = 0; attempt < 2; attempt++) await assert.rejects(cell.call("sign out", { value: DEADLINE }), { code: "409 unsent_edits" });
    await cell.leave();
    await carl.setSchema(cell.url, {}, { minAppVersion: 0 });
    await cell.expectReturn({ hasNote: true });
  },

  async "safe sign-out of a rejected edit"(cell) {
    await carl.setAccess(cell.url, "owner");
    cell.cable.plug();
    await assert.rejects(cell.call("sign out", { value: DEADLINE }), { code: "409 rejected_edits" });
    assert.deepEqual(await cell.call("reports"), ["403 denied"]);
  },

  async "safe sign-out after a restore"(cell) {
    const backup = await backUp();
    await cell.sendAndLeave();
    await restore(backup);
    await cell.start(tokenOf("ann"));
    await cell.call("sign out", { value: DEADLINE });
    assert.equal(await cell.noteOnHub(), cell.note);
    await cell.expectWiped();
  },

  async "safe sign-out of a lost object"(cell) {
    await cell.sendAndLeave();
    await restore(firstBackup);
    // The device remembers the hub's answer.
    for (const isOnline of [true, false]) {
      await cell.leave();
      if (!isOnline) cell.cable.refuse();
      await cell.start(tokenOf("ann"));
      await assert.rejects(cell.call("sign out", { value: DEADLINE }), { code: "409 unsent_edits" });
    }
    await cell.call("forget");
    await cell.call("sign out", { value: DEADLINE });
    await cell.expectGone(cell.secret, cell.note);
  },

  async "a new object in place of a lost one"(cell) {
    await cell.sendAndLeave();
    await restore(firstBackup);
    await cell.meetNewObject();
    assert.deepEqual(await cell.call("reports"), ["410 lost"]);
    await cell.call("resume");
    await cell.call("catch up");
    assert.deepEqual(await carl.read(cell.url), { secret: cell.secret, note: cell.note, log: ["new"] });
  },

  async "a new object in place of a deleted one"(cell) {
    await cell.sendAndLeave();
    await carl.delete(cell.url);
    await cell.meetNewObject();
    assert.deepEqual(await cell.call("reports"), []);
  },
};

/** These columns are about what a storage keeps. */
const NEED_STORAGE = ["another user's offline start", "another user's offline start after a short run", "another user's offline start after a first run offline",
  "safe sign-out before an upgrade", "safe sign-out of a rejected edit",
  "safe sign-out after a restore", "safe sign-out of a lost object", "a new object in place of a lost one", "a new object in place of a deleted one"];

/** A token as an identity provider issues it. Only the hub knows the identity for its subject. */
function tokenOf(name, seconds = 3600) {
  const claims = { iss: "https://login.example.org/", sub: name, exp: Math.floor(Date.now() / 1000) + seconds, jti: randomUUID() };
  const text = [{ alg: "HS256" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${text}.${createHmac("sha256", auth.secret).update(text).digest("base64url")}`;
}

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
    await becomes(() => this.call("connected"), false);
    await this.call("assign", { path: ["note"], value: this.note });
    assert.deepEqual(await this.call("objects"), [this.url]);
    // This shows that `expectGone` would find them.
    if (this.row.storage && !this.row.options?.data_key) await becomes(() => this.#stored(this.secret, this.note), [this.secret, this.note]);
  }

  /** In a row that `closes`, the copy is open only during a call that needs the object. */
  async call(op, fields) {
    const send = (name) => this.program.call(name, { url: this.url, ...fields });
    if (!this.row.closes) return send(op);
    if (!["subscribe", "read", "assign"].includes(op)) return send(op === "catch up" ? "flush" : op);
    if (op !== "subscribe") await send("subscribe");
    const result = await send(op);
    await send("close");
    return result;
  }

  async start(token, options = {}) {
    const { language, storage } = this.row;
    const data = storage && join(this.#folder, "device.db");
    await this.program.start({ hub: `ws://127.0.0.1:${this.cable.port}`, token, data, ...this.row.options, ...options, ...(language === "javascript" && { storage }) });
    this.isRunning = true;
  }

  /** Closes the syncer. The hub is in reach afterwards. `loss`: why Ann's edit is gone, unless a storage has it. */
  async leave(loss) {
    // C++ and C only log it.
    const isTold = loss && !this.row.storage && ["javascript", "python"].includes(this.row.language);
    if (this.isRunning) await (isTold ? assert.rejects(this.program.stop(), { code: loss }) : this.program.stop());
    this.isRunning = false;
    this.cable.plug();
  }

  async sendAndLeave() {
    this.cable.plug();
    await becomes(() => this.call("connected"), true);
    await this.call("catch up");
    await this.leave();
  }

  /** Carl creates another object at the URL, and Ann's copy learns of that. */
  async meetNewObject() {
    await carl.create(this.url, { log: ["new"] }, { access: "open" });
    await this.start(tokenOf("ann"));
    await this.call("subscribe");
    await becomes(() => this.call("read", { path: ["log"] }), ["new"]);
  }

  async noteOnHub() {
    return (await carl.read(this.url)).note;
  }

  /** The hub lacks Ann's edit so far. When she signs in again, she has her copy and sends the edit, or has neither. */
  async expectReturn({ hasNote }) {
    await this.leave();
    assert.equal(await this.noteOnHub(), undefined);
    await this.start(tokenOf("ann"));
    assert.deepEqual(await this.call("objects"), hasNote ? [this.url] : []);
    await this.call("subscribe");
    await this.call("catch up");
    assert.equal(await this.noteOnHub(), hasNote ? this.note : undefined);
  }

  async expectWiped() {
    await assert.rejects(this.call("objects"), { code: /^503/ });
    await this.expectGone(this.secret, this.note, this.url, ANN);
    await this.leave();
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

async function succeed(...words) {
  const { status, stderr } = await run([...words, "--data", hub.data]);
  assert.equal(status, 0, stderr);
}

async function backUp() {
  const file = join(temporaryDirectory(), "backup.db");
  await succeed("backup", file);
  return file;
}

/** Restores the whole hub. Carl's copies must not bring anything back. */
async function restore(backup) {
  await Promise.all([carl.close(), hub.stop()]);
  await succeed("restore", backup);
  hub = await startHub({ data: hub.data, port: hub.port, more: ["--config", config] });
  carl = startCarl();
}

const auth = { secret: randomUUID(), domain: "example.org", grants: [{ who: "*", object: "**", role: "writer" }] };
const config = join(temporaryDirectory(), "hub.json");
writeFileSync(config, JSON.stringify({ auth }));
let hub = await startHub({ more: ["--config", config] });
const startCarl = () => new Syncer({ url: hub.url, token: tokenOf("carl"), WebSocket, appVersion: 2 });
let carl = startCarl();
await carl.create(unique());
const firstBackup = await backUp();
const programs = Object.fromEntries(ROWS.map(({ language }) => [language, new Program("Ann", language)]));
test.after(async () => {
  for (const program of Object.values(programs)) program.close();
  await carl.close();
  await hub.stop();
});

for (const row of ROWS) {
  for (const [column, play] of Object.entries(COLUMNS)) {
    const name = `${column}: ${row.language}, ${row.storage ?? "no storage"}`;
    if (!patterns.every((pattern) => pattern.test(name)) || (!row.storage && NEED_STORAGE.includes(column))) continue;
    test(name, async (t) => {
      const cell = new Cell(row, programs[row.language]);
      t.after(() => cell.leave().finally(() => cell.cable.close()));
      await cell.prepare();
      await play(cell);
    });
  }
}
