// One cell of the rows that join a room: Bob gets Ann's later change only if the column lets him read.
import assert from "node:assert/strict";
import { objectPath } from "../../e2e/support/rest_client.mjs";
import { within } from "../../e2e/support/support.mjs";
import { until } from "../../support/until.mjs";
import { allow, deny, NO_BYTES } from "./cell.mjs";
import { identity } from "./hub.mjs";
import { User } from "./user.mjs";

const LATER = "written after Bob has joined";
const STAFF = ["ann", "carl"].map(identity);

export const JOIN_COLUMNS = [
  { name: "no guard" },
  { name: "read rule", denies: true, rule: (bob) => deny("read", bob) },
  { name: "subscribe rule", denies: true, rule: (bob) => deny("subscribe", bob) },
  { name: "read rule for a group's role", denies: true, user: "guest", hubWide: true, group: "group:guests", rule: () => deny("read", "member:viewer") },
  { name: "hub-wide read rule", denies: true, user: "outsider", hubWide: true },
  { name: "kick", denies: true, kicks: true },
];

let cells = 0;

export class JoinCell {
  /** Ann uses the first of `hubs`, and Bob and Carl the last. */
  constructor(host, column, row) {
    const { hubs } = host;
    Object.assign(this, { host, column, row, room: `join-${++cells}` });
    this.url = `yjs://local/${this.room}`;
    /** The object that gets the guard. */
    this.guarded = row.inherits ? `${this.url}-parent` : this.url;
    this.ann = new User(hubs[0], "", identity("ann"));
    this.bob = new User(hubs.at(-1), "", identity(`${column.user ?? "bob"}-${cells}`));
    this.carl = new User(hubs.at(-1), "", identity("carl"));
    const rules = [allow(["write", "event", "invite", "transfer", "administer"], "*"), allow(["read", "subscribe"], [...STAFF, row.readers ?? "*"])];
    this.unguarded = { rules };
    this.access = { rules: column.rule ? [...rules, column.rule(this.bob.identity)] : rules };
  }

  /** A cluster may move the object to its other hub. That ends the subscriptions, which these users do not renew, so the cell is repeated. */
  async play() {
    const before = await this.host.moves?.();
    try {
      await this.#playOnce();
    } catch (error) {
      if (error instanceof assert.AssertionError || before === (await this.host.moves?.())) throw error;
      const again = new JoinCell(this.host, this.column, this.row);
      await again.play().finally(() => again.close());
    }
  }

  async #playOnce() {
    const { ann, column, row } = this;
    if (!row.creates && !row.missing) await ann.http("POST", "/api/v1/objects", { url: this.guarded, access: this.unguarded });
    const error = await within(this.#join().then(() => null, (rejection) => rejection), "answer");
    // Creating needs no right to read.
    if (error && (!column.denies || row.creates || error.code !== 403)) throw error;
    if (!error || !row.missing) await this.#checkLaterChange();
  }

  async #join() {
    const { ann, bob, column, row } = this;
    const path = objectPath(this.guarded);
    await row.prepare?.(this);
    // A creator's request has had the rule. Setting it again would check all members.
    if (column.rule && !row.creates) await ann.http("PUT", `${path}/access`, this.access);
    if (column.group) await ann.http("PUT", `${path}/members/${column.group}`, { role: "viewer" });
    if (column.kicks && row.creates) await ann.http("POST", `${path}/transfer`, { to: ann.identity, at_once: true });
    if (column.kicks) await ann.http("POST", `${path}/kick`, { identity: bob.identity });
    await row.run?.(this);
  }

  async #checkLaterChange() {
    const { ann, bob, carl, column, url } = this;
    await carl.call("subscribe", { url, since: null, state_vector: NO_BYTES, live: true });
    await ann.http("POST", `${objectPath(url)}/event/note`, `${LATER}, as an event`);
    await ann.http("PUT", `${objectPath(url)}/data/note`, `${LATER}, as a change`);
    await until(() => (column.denies ? carl : bob).received.includes(`${LATER}, as a change`), "the later change");
    if (!column.denies) return;
    // Carl shares Bob's hub and thread, so a copy for Bob would precede the answer.
    await within(bob.ping(), "pong");
    assert.ok(!bob.received.includes(LATER), "Bob has received a later change or event");
  }

  close() {
    for (const user of [this.ann, this.bob, this.carl]) user.close();
  }
}
