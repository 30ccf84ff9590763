// One seed: Bob's device works on cards while Alice deletes them, creates them again and changes his rights.
import { setTimeout as sleep } from "node:timers/promises";
import { restClient, objectPath } from "../../e2e/support/rest_client.mjs";
import { within } from "../../e2e/support/support.mjs";
import { Chance } from "../../property/support.mjs";
import { until } from "../../support/until.mjs";
import { Gate } from "../peers/gate.mjs";
import { Card, contentOf, faultOf } from "./model.mjs";

const STEPS = 30;
const READ = ["read", "subscribe"];
const ALL = [...READ, "write", "delete", "administer"];
const accessOf = (bobMay) => ({
  rules: [
    { effect: "allow", actions: ALL, who: "hyperty://example.org/alice" },
    { effect: "allow", actions: bobMay, who: "*" },
  ],
});
/** The codes with which a call may refuse work. The ledger then expects nothing of it. */
const REFUSALS = [403, 404, 409, 410, 503, 504];

export class WorkspaceRun {
  script = [];
  /** The work that the device has accepted: `{ kind, card, life, token, … }`. */
  entries = [];
  cards = [];
  isOnline = false;

  constructor(seed, hub, owner, device) {
    Object.assign(this, { owner, device, chance: new Chance(seed), folder: `comm://example.org/seed-${seed}` });
    this.files = (url, id) => restClient(hub, "alice").send("GET", `${objectPath(url)}/files/${id}`);
    this.gate = new Gate(() => this.isOnline && hub.port);
  }

  async play() {
    await this.gate.listen();
    try {
      for (let number = 0; number < 4; number++) await this.createAtHub(this.addCard());
      this.isOnline = true;
      await this.start();
      await this.audit();
      for (let step = 0; step < STEPS; step++) await this.step();
      await this.audit();
      await this.resumeAll();
    } finally {
      await this.device.stop();
      this.gate.close();
    }
  }

  async step() {
    const { chance } = this;
    const name = chance.weighted([
      [6, "attach"], [3, "edit"], [2, "create"], [3, "remove"], [2, "close"], [1, "cancel"],
      [4, "goOffline"], [2, "goOnline"], [2, "pause"], [3, "kill"], [2, "switchTab"], [1, "signOut"], [1, "audit"],
      [2, "revoke"], [1, "grant"], [1, "deleteAtHub"], [1, "replaceAtHub"], [2, "writeAfterRead"],
    ]);
    const card = chance.pick(this.cards);
    this.script.push(`${name} ${card.url.split("/").at(-1)}`);
    await this[name](card, `t${this.script.length}`);
    if (this.isOnline) for (const each of this.cards) each.mayHaveSynced();
  }

  call(op, parameters) {
    return within(this.device.call(op, parameters), `answer to ${op}`);
  }

  /** Resolves to `{ result }`, or to null if the device refuses. */
  attempt(op, parameters) {
    return this.call(op, parameters).then(
      (result) => ({ result }),
      (error) => {
        if (!REFUSALS.includes(error.code)) throw error;
        this.script.push(`  ${error.message}`);
        return null;
      },
    );
  }

  addCard() {
    this.cards.push(new Card(`${this.folder}/${this.cards.length}`));
    return this.cards.at(-1);
  }

  start() {
    return this.call("start", { hub: `ws://127.0.0.1:${this.gate.port}`, identity: "hyperty://example.org/bob", glob: `${this.folder}/*` });
  }

  async work(kind, op, card, more) {
    const life = card.known;
    const done = life && (await this.attempt(op, { url: card.url, ...more }));
    if (done) this.entries.push({ kind, card, life, ...more, file: done.result });
    if (done) life.unsent.add(this.entries.at(-1));
  }

  attach(card, token) {
    return this.work("file", "attach", card, { token, times: this.chance.pick([0, 1, 1, 500, 400_000]) });
  }

  edit(card, token) {
    return this.work("edit", this.chance.pick(["set", "change"]), card, { token });
  }

  /** Bob closes a card and Alice reopens it. Once his list shows that, he closes it again, which his earlier copy would ignore. */
  async writeAfterRead(card) {
    await this.audit();
    if (!card.known) return;
    const { url } = card;
    this.entries = this.entries.filter((entry) => entry.card !== card || entry.token !== "done");
    await this.grant(card);
    await this.attempt("set", { url, token: "done" });
    await this.close(card);
    await this.attempt("flush");
    await this.owner.edit(url, [{ op: "set", pointer: "/done", value: false }]);
    await until(async () => (await this.call("done", { url })) === false, "the reopened card in the list");
    if (this.chance.chance(0.5)) this.goOffline();
    await this.edit(card, "done");
  }

  async create() {
    const card = this.addCard();
    card.known = card.begin();
    await this.work("creation", "create", card, { title: card.life.title, access: accessOf(ALL) });
  }

  async remove(card) {
    if (!card.known) return;
    card.known.mayBeDeleted = true;
    for (const entry of this.entries) if (entry.life === card.known) entry.isGivenUp = true;
    // A syncer needs the hub to delete a creation that may have been sent, or that another tab holds.
    const isOwn = this.entries.some(({ kind, life }) => kind === "creation" && life === card.known);
    const mayWait = !this.isOnline && isOwn;
    const deletion = this.work("deletion", "remove", card, {});
    if (mayWait && (await Promise.race([deletion, sleep(2000, "waits", { ref: false })])) === "waits") {
      this.script.push("  it waits for the hub");
      deletion.catch(() => {});
      await this.kill();
    } else await deletion;
    card.known = null;
  }

  async cancel() {
    const entry = this.entries.findLast(({ kind, card, life }) => kind === "file" && card.known === life);
    if (!entry) return;
    entry.isCancelled = true;
    await this.attempt("remove file", { url: entry.card.url, file: entry.file });
  }

  close(card) {
    return this.attempt("close", { url: card.url });
  }

  goOffline() {
    this.isOnline = false;
    this.gate.cut();
  }

  goOnline() {
    this.isOnline = true;
    return this.attempt("reconnect");
  }

  pause() {
    return sleep(this.chance.below(30));
  }

  async kill() {
    await this.device.kill();
    await this.start();
  }

  async switchTab() {
    if (this.device.switchTab?.()) await this.start();
  }

  async signOut() {
    if (!(await this.attempt("sign out", { timeout: 200 }))) return;
    await this.kill();
    for (const card of this.cards) card.known = null;
  }

  setAccess(card, bobMay) {
    return this.owner.setAccess(card.url, accessOf(bobMay)).catch(ifAbsent);
  }

  revoke(card) {
    return this.setAccess(card, READ);
  }

  grant(card) {
    return this.setAccess(card, ALL);
  }

  async createAtHub(card) {
    await this.owner.create(card.url, { title: card.begin().title }, { access: accessOf(ALL) });
    await this.owner.unsubscribe(card.url);
  }

  /** Resolves to whether the hub had the card. */
  async deleteAtHub(card) {
    const existed = await this.owner.delete(card.url).then(() => true, ifAbsent);
    if (existed) card.life.hasEnded = true;
    return existed;
  }

  async replaceAtHub(card) {
    if (await this.deleteAtHub(card)) await this.createAtHub(card);
  }

  /** What the hub has at a card's URL, or undefined. */
  read(card) {
    return this.owner.read(card.url).catch(ifAbsent);
  }

  async download({ card, file }) {
    const response = await this.files(card.url, file.file);
    const text = await response.text();
    return response.ok ? text : null;
  }

  /** Returns the first fault, or nothing. Another tab may still be sending. */
  async check() {
    const rejected = await this.call("rejected");
    const contents = new Map(await Promise.all(this.cards.map(async (card) => [card, await this.read(card)])));
    for (const entry of this.entries) {
      const uploaded = entry.kind === "file" ? await this.download(entry) : null;
      const fault = faultOf(entry, { content: contents.get(entry.card), uploaded, rejected: rejected.filter(({ url }) => url === entry.card.url) });
      if (fault) return `${fault}: ${entry.kind} ${entry.token ?? ""} of ${entry.life.title}`;
    }
    for (const [{ life }, content] of contents)
      if (!life.hasEnded && !life.mayBeDeleted && content?.title !== life.title) return `wrongly deleted: ${life.title}`;
    const expected = [...contents.values()].filter(Boolean).map(({ title }) => title).sort();
    const { titles, kept } = await this.call("list");
    if (String(titles.sort()) !== String(expected)) return `wrong list: ${titles}, not ${expected}`;
    if (kept !== expected.length) return `not kept: ${kept} of ${expected.length}`;
  }

  async audit() {
    await this.goOnline();
    for (const card of this.cards) card.mayHaveSynced();
    await this.attempt("flush");
    let fault;
    await until(async () => !(fault = await this.check()), () => `the end of this fault: ${fault}`);
    for (const card of this.cards) card.known = (await this.read(card)) ? card.life : null;
  }

  /** With his rights back, Bob resumes each rejected file whose object still exists. */
  async resumeAll() {
    for (const card of this.cards) await this.grant(card);
    await this.kill();
    for (const { url, id, kind, file } of await this.call("rejected")) {
      const entry = this.entries.find((each) => kind === "file" && each.file?.file === file.file);
      if (!entry || entry.card.known !== entry.life) continue;
      this.script.push(`resume ${entry.token}`);
      await this.call("resume", { url, id });
      await this.attempt("flush");
      if ((await this.download(entry)) !== contentOf(entry)) throw new Error(`lost: the resumed file ${entry.token}`);
    }
  }
}

function ifAbsent(error) {
  if (![404, 410].includes(error.code)) throw error;
}
