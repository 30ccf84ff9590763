// A writer edits, undoes and redoes at random through several times offline, in JavaScript and in Python.
// Each reconnection may rebuild her document. In the end, undoing all must leave only the owner's work.
//
//     SYNCLINE_SEEDS=1000 node tests/conformance/random_undo.mjs build/release/syncline
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { liveText, Syncer, UndoHistory } from "@syncline/client";
import { WebSocket } from "ws";
import { Cable } from "../crossings/data/cable.mjs";
import { denying } from "../e2e/support/js_support.mjs";
import { command, startHub, syncer, unique } from "../e2e/support/support.mjs";
import { Chance } from "../property/support.mjs";
import { operate } from "./recover.mjs";

const [first, count] = [Number(process.env.SYNCLINE_FIRST_SEED ?? 1), Number(process.env.SYNCLINE_SEEDS ?? 50)];
/** This many seeds share a connection, and so the pause before it is made again. */
const BATCH = 50;
const ROUNDS = 3;
const WRITER = "hyperty://example.org/writer";
const LISTS = ["todo", "done"];

const id = (number) => `n${number}`;
const caughtUp = (object) => object.update("/nothing", () => undefined);

function javascriptWriter(address) {
  const writer = new Syncer({ url: address, identity: WRITER, WebSocket, strictLists: false });
  const write = ({ value: board, data }, [operation, pointer, value]) => {
    const [, list, index, key] = pointer.split("/");
    if (operation === "move") board[value].push(...board[list].splice(Number(index), 1));
    else if (operation === "type") data.get(list).get(Number(index)).get(key).applyDelta([{ retain: value[0] }, { delete: value[1] }, { insert: value[2] }]);
    else operate(board, [operation, pointer, value]);
  };
  const objects = new Map();
  const ask = async (call, url, operations) => {
    if (!objects.has(url)) objects.set(url, await writer.subscribe(url)).get(url).on("rejected", () => {});
    const [object, history] = [objects.get(url), new UndoHistory(objects.get(url))];
    if (call === "sync") {
      while (writer.state !== "connected") await writer.once("state");
      await object.flush();
      await caughtUp(object);
    }
    if (call === "edit") object.transact(() => operations.forEach((each) => write(object, each)));
    history[{ undo: "undo", redo: "redo", end_step: "endStep" }[call]]?.();
    assert.deepEqual(JSON.parse(JSON.stringify(object.value)), object.toJSON());
    return { content: object.toJSON(), undo: history.canUndo, redo: history.canRedo };
  };
  return { ask, close: () => writer.close() };
}

function pythonWriter(address) {
  const [interpreter, program] = ["../../build/python/bin/python", "undo_writer.py"].map((path) => fileURLToPath(new URL(path, import.meta.url)));
  const python = spawn(interpreter, [program, address, WRITER], { env: { ...process.env, PYTHONPATH: join(dirname(command), "python/site") }, stdio: ["pipe", "pipe", "inherit"] });
  const answers = createInterface({ input: python.stdout })[Symbol.asyncIterator]();
  const ask = async (call, url, operations = []) => {
    python.stdin.write(`${JSON.stringify([call, url, operations])}\n`);
    return JSON.parse((await answers.next()).value);
  };
  return { ask, close: () => python.kill() };
}

class Script {
  log = [];
  #made = 0;

  constructor(seed, writer) {
    Object.assign(this, { seed, writer, chance: new Chance(seed), url: unique() });
  }

  async begin() {
    const card = (id) => ({ id, title: id, tags: ["x", "y"], notes: liveText("one two") });
    this.owners = await owner.create(this.url, { todo: [card("a"), card("b")], done: [card("c")], size: { of: [id(0)] } }, { access: "open" });
    this.initial = (await this.#ask("sync")).content;
  }

  /** Works offline in one of three ways, and notes the content that must result. */
  async work() {
    const kind = this.chance.pick(["all undone", "some undone", "some denied"]);
    this.log.push(kind);
    let [depth, undone] = [0, 0];
    for (let left = this.chance.from(1, 6); left > 0; --left) {
      const call = kind === "some denied" ? "edit" : this.chance.pick(["edit", depth > 0 ? "undo" : "edit", undone > 0 ? "redo" : "edit"]);
      await (call === "edit" ? this.#edit(kind === "some denied" && this.chance.chance(0.4)) : this.#ask(call));
      [depth, undone] = { edit: [depth + 1, 0], undo: [depth - 1, undone + 1], redo: [depth + 1, undone - 1] }[call];
    }
    if (kind === "all undone") {
      for (; depth > 0; --depth) await this.#ask("undo");
      for (const card of LISTS.flatMap((list) => this.owners.value[list])) card.owner = ++this.#made;
    }
    this.expected = { "all undone": this.owners.toJSON(), "some undone": this.state.content }[kind];
    await this.owners.flush();
    if (kind === "some denied") await owner.setAccess(this.url, denying(WRITER, "write", "/denied"));
  }

  async sync() {
    await this.#ask("sync");
    await owner.setAccess(this.url, "open");
    await caughtUp(this.owners);
    assert.deepEqual((await this.#ask("sync")).content, this.owners.toJSON());
    if (this.expected) assert.deepEqual(this.state.content, this.expected);
  }

  async undoAll() {
    await this.#ask("abort", [["remove", "/todo"]]);
    while (this.state.redo) await this.#ask("redo");
    while (this.state.undo) await this.#ask("undo");
    const hers = JSON.parse(JSON.stringify(this.state.content, (key, value) => (key === "owner" ? undefined : value)));
    assert.deepEqual(hers, this.initial);
    this.expected = this.state.content;
    await this.sync();
  }

  async #edit(isDenied) {
    const { chance } = this;
    const [list, made] = [chance.pick(LISTS), id(++this.#made)];
    const index = chance.below(this.state.content[list].length);
    const [card, at] = [this.state.content[list][index], `/${list}/${index}`];
    const operations = [["push", `/${list}`, { id: made, tags: ["z"] }], ["set", "/size", this.state.content.size ? null : { of: [made] }]];
    if (card) operations.push(["remove", at], ["move", at, chance.pick(LISTS)], ["set", `${at}/title`, made], ["set", `${at}/tags/0`, made], ["push", `${at}/tags`, made]);
    if (card?.title) operations.push(["remove", `${at}/title`]);
    if (card?.notes) operations.push(["type", `${at}/notes`, [chance.below(card.notes.length - 1), chance.below(3), made]]);
    await this.#ask("edit", [chance.pick(operations), ...(isDenied ? [["set", "/denied", made]] : [])]);
    await this.writer.ask("end_step", this.url);
  }

  async #ask(call, operations) {
    this.log.push(operations ? `${call} ${JSON.stringify(operations)}` : call);
    return (this.state = await this.writer.ask(call, this.url, operations));
  }
}

const hub = await startHub();
const owner = syncer(hub, "owner", { strictLists: false });
test.after(async () => {
  await owner.close();
  await hub.stop();
});

for (const [language, start] of Object.entries({ JavaScript: javascriptWriter, Python: pythonWriter })) {
  for (let from = first; from < first + count; from += BATCH) {
    test(`${language}, from seed ${from}`, async (t) => {
      const cable = Object.assign(new Cable(), { target: Number(new URL(hub.url).port) });
      await cable.listen();
      const writer = start(`ws://127.0.0.1:${cable.port}`);
      t.after(async () => {
        await writer.close();
        cable.close();
      });
      const scripts = Array.from({ length: Math.min(BATCH, first + count - from) }, (_, at) => new Script(from + at, writer));
      const each = async (step) => {
        for (const script of scripts) if (!script.error) await script[step]().catch((error) => (script.error = error));
      };
      await each("begin");
      for (let round = 0; round < ROUNDS; ++round) {
        cable.unplug();
        await each("work");
        cable.plug();
        await each("sync");
      }
      await each("undoAll");
      const describe = ({ actual, expected, stack }) => (expected ? `got      ${JSON.stringify(actual)}\nexpected ${JSON.stringify(expected)}` : stack);
      const failures = scripts.filter(({ error }) => error).map(({ seed, log, error }) => `seed ${seed}: ${log.join("; ")}\n${describe(error)}`);
      assert.ok(failures.length === 0, failures.join("\n"));
    });
  }
}
