// One cell: Ann owns an object, Bob tries the row's operation under the column's guard, and Carl works on.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import * as Y from "yjs";
import { objectPath } from "../../e2e/support/rest_client.mjs";
import { within } from "../../e2e/support/support.mjs";
import { until } from "../../support/until.mjs";
import { identity, token } from "./hub.mjs";
import { Rejection, User } from "./user.mjs";

export const ALLOWED = "allowed";
/** A quota holds the write back. A slow machine cannot make such a cell fail. */
export const DELAYED = "delayed";
const DELAY_MS = 300;

export const NO_BYTES = new Uint8Array();
export const FILE = Buffer.from("the bytes of a file");
const SECRET = "classified";

export const allow = (actions, who, more) => ({ effect: "allow", actions, who, ...more });
export const deny = (actions, who, more) => ({ effect: "deny", actions, who, ...more });
const ALL_BUT_WRITING = allow(["read", "subscribe", "presence", "event", "execute", "invite", "transfer", "delete", "administer"], "*");
export const ALL_WRITE = allow("write", "*");
const ruleSet = (rules) => ({ version: 2, rules: [ALL_BUT_WRITING, ...rules] });

/** The state of a new object that has the item "new". */
export function firstState() {
  const doc = new Y.Doc();
  doc.getMap("data").set("items", Y.Array.from(["new"]));
  return Y.encodeStateAsUpdate(doc);
}

let cells = 0;

export class Cell {
  constructor(hub, column, row) {
    const name = `${column.user ?? "bob"}-${++cells}`;
    Object.assign(this, { hub, column, row, identity: identity(name), room: `${column.inTenant ? `tenant-${cells}/` : ""}cell-${cells}`, schema: column.schema ?? null });
    this.url = `yjs://local/${this.room}`;
    this.path = objectPath(this.url);
    /** The tenant of the objects below `url`. */
    this.tenant = this.room.split("/")[0];
    /** For the rows that create an object. */
    this.newUrl = `${this.url}-new`;
    this.ann = new User(hub, token("ann"));
    this.bob = new User(hub, column.token ? column.token(name) : token(name, row.needs?.includes("operator") ? "admin" : "writer"));
    this.carl = new User(hub, token("carl"));
  }

  /** The fields of a change of schema that adds the item "new". It keeps the constraints of the column's schema. */
  migration() {
    return { schema: { ...this.schema, required: ["items"] }, operations: [{ op: "add", pointer: "/items/-", value: "new" }], min_app_version: 2 };
  }

  /** Stores a file of Ann's, whose ID becomes `file`. */
  async addFile() {
    this.file = (await this.ann.http("POST", `${this.path}/files`, FILE)).file;
  }

  /** Adds version 2, so that a revert to version 1 writes an item. */
  addVersion() {
    return this.ann.http("DELETE", `${this.path}/data/items/0`);
  }

  setRole(member, role) {
    return this.ann.http("PUT", `${this.path}/members/${encodeURIComponent(member)}`, { role });
  }

  offer() {
    return this.ann.http("POST", `${this.path}/transfer`, { to: this.identity });
  }

  /** Sets `update` to a Yjs update that appends the item "new". */
  async makeUpdate() {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, await this.ann.http("GET", `${this.path}/update`));
    doc.on("update", (update) => (this.update = update));
    doc.getMap("data").get("items").push(["new"]);
  }

  async subscribe(user = this.bob) {
    return (await user.call("subscribe", { url: this.url, since: null, state_vector: NO_BYTES, live: true })).channel;
  }

  /** Has Ann answer a call of the method "ping". */
  async serveMethod() {
    const channel = await this.subscribe(this.ann);
    const session = await this.ann.session();
    await session.call("handle", { channel, actions: ["execute:ping"] });
    // The codec does not know `timed_asked`. A room numbers its questions from 1.
    session.next(({ type, number }) => type === "asked" || number === 52).then(({ question = 1 }) =>
      session.send("answer", { channel, question, ok: true, value: "pong", code: 0, reason: "", message: "" }));
  }

  async play() {
    const { ann, column, row, path } = this;
    const data = { items: ["old"], editors: ["ann", "carl"].map(identity), listed: [this.identity], secret: SECRET };
    await ann.http("POST", "/api/v1/objects", { url: this.url, data, schema: this.schema, access: ruleSet([ALL_WRITE]) });
    await column.before?.(this);
    await row.prepare?.(this);
    if (column.rules) await ann.http("PUT", `${path}/access`, ruleSet(column.rules(this)));
    await column.prepare?.(this);

    const error = !row.needs.includes("nothing") && column.expect(row);
    const before = error && (await this.#snapshot());
    await this.#attempt(row.instead?.[column.name] ?? (error || ALLOWED));
    if (column.hides) assert.ok(!this.bob.received.includes(SECRET), "Bob has received the secret");
    if (before) return this.#checkUnchanged(before);
    if (row.needs.includes("items") || row.leaves) {
      const written = row.needs.includes("create") ? objectPath(this.newUrl) : path;
      assert.deepEqual(await new User(this.hub, token("ann", "admin")).http("GET", `${written}/data/items`), row.leaves ?? ["old", "new"]);
    }
  }

  async #attempt(expected) {
    const attempt = this.row.run(this).then(() => ALLOWED, (error) => error);
    const outcome = await within(expected === DELAYED ? Promise.race([attempt, sleep(DELAY_MS, DELAYED)]) : attempt, "answer");
    const matches = outcome instanceof Rejection ? [`${outcome.code}`, `${outcome.code} ${outcome.reason}`].includes(expected) : outcome === expected;
    assert.ok(matches, `expected ${expected}, got ${outcome.message ?? outcome}`);
  }

  async #snapshot() {
    const [data, files, history, about] = await Promise.all(["/data", "/files", "/history", ""].map((part) => this.ann.http("GET", this.path + part)));
    const { owner, access, invited, members, kicked, epoch, schema, min_app_version: minimum } = about;
    return { data, files, history, owner, access, invited, members, kicked, epoch, schema, minimum };
  }

  async #checkUnchanged(before) {
    assert.deepEqual(await this.#snapshot(), before);
    if (this.row.needs.includes("create")) await assert.rejects(this.ann.http("GET", objectPath(this.newUrl)), { code: 404 });
    await this.column.lift?.(this);
    await this.carl.http("PUT", `${this.path}/data/note`, "still works");
    assert.deepEqual(await this.ann.http("GET", `${this.path}/data?at=${before.history.last + 1}`), { ...before.data, note: "still works" });
    // An object's events arrive in order, so Carl's comes last.
    const authors = () => this.hub.receiver.events.filter(({ data }) => data.url === this.url).flatMap(({ data }) => data.authors);
    await until(() => authors().includes(identity("carl")), "the webhook of Carl's write");
    assert.ok(!authors().includes(this.identity), "a webhook names Bob");
  }

  close() {
    this.column.close?.(this);
    for (const user of [this.ann, this.bob, this.carl]) user.close();
  }
}
