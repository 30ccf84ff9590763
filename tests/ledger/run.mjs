// One run: a new object, its writers, and the ledger of what they do.
import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import * as Y from "yjs";
import { Chance } from "../property/support.mjs";
import { INITIAL, LAYOUT, RULES, SCHEMA, toYjs } from "./board.mjs";
import { reopenCopy } from "./closed_copies.mjs";
import { chooseEdit, EDITS_MAX, halvesOf, performEdit } from "./edit.mjs";
import { EVENTS } from "./events.mjs";
import { Files } from "./files.mjs";
import { returnGrant } from "./lost_grants.mjs";
import { OWNING_WRITER } from "./lost_objects.mjs";
import { Fault, Ledger, userOf } from "./model.mjs";
import { auditPresence } from "./presence.mjs";
import { Releases } from "./releases.mjs";
import { Restores } from "./restores.mjs";
import { Roles } from "./roles.mjs";
import { describeStep } from "./script.mjs";
import { Secrets } from "./secrets.mjs";
import { replaceSilentLink } from "./silent_links.mjs";
import { raiseLimit } from "./tenants.mjs";
import { clock, realNow } from "./world/clock.mjs";
import { Disk } from "./world/disk.mjs";
import { JavaScriptWriter } from "./writers/javascript.mjs";
import { CppWriter, CWriter, PythonWriter } from "./writers/program.mjs";
import { RestWriter } from "./writers/rest.mjs";
import { YjsWriter } from "./writers/yjs.mjs";

/** Real milliseconds after which a client counts as stuck. The hub waits 5 s for a gap to close. */
const PATIENCE_MS = 12_000;
/** Real milliseconds after which the hub and the programs may drop a presence that virtual time has not renewed. */
const PRESENCE_MS = 25_000;
/** With the feature "stalls", one writer after the other only works locally for this many steps. */
const STALL_STEPS = 20;
/** With the feature "old records", the probability that a writer makes a further edit, so that its queue grows. */
const NEXT_EDIT = 0.6;
/** Leaves out the steps whose printed line matches, in order to look past a known fault. */
const SKIPPED = process.env.SYNCLINE_LEDGER_SKIP ? new RegExp(process.env.SYNCLINE_LEDGER_SKIP) : null;

export class Run {
  ledger = new Ledger();
  /** The steps so far. */
  script = [];
  /** By writer, the `{ copy, basis }` that it has read and will write back. */
  copies = new Map();
  writers = [];
  backupTime = 0;
  /** When the hub last lost the object. */
  lostAt = 0;
  /** Set in a run with releases. */
  releases = null;
  /** Set in a run with roles. */
  roles = null;
  /** Set in a run that restores its object. */
  restores = null;
  #startedAt = realNow();

  /** `setup` comes from profiles.mjs. `processOf(name, kind)` returns the process of a C, C++ or Python writer. */
  constructor(setup, hub, processOf) {
    Object.assign(this, { setup, hub, processOf, files: new Files(hub) });
  }

  /** Plays `script`, or else steps that the seed draws. Throws a Fault if the promise is broken. */
  async play(script) {
    try {
      await this.#start();
      for (let i = 0; i < (script?.length ?? this.setup.steps); i++) {
        const step = script ? script[i] : await this.#chooseStep(i);
        if (step && !SKIPPED?.test(describeStep(step))) await this.#perform(step);
      }
      await this.audit();
      const closed = this.writers.filter(({ isClosed }) => isClosed);
      for (const writer of closed) await reopenCopy(this, writer);
      if (closed.length > 0) await this.audit();
      if (this.setup.features.includes("presence")) await this.#auditPresence();
    } finally {
      for (const writer of this.writers) await writer.close?.();
    }
  }

  async #start() {
    const { seed, features, writers } = this.setup;
    clock.reset(new Chance(seed));
    if (features.includes("lost objects")) await this.hub.backUp();
    await this.hub.nextRoom();
    await this.createObject();
    this.hub.secrets = features.includes("hidden paths") ? new Secrets(this.hub) : null;
    await this.hub.secrets?.start();
    Object.assign(this.ledger, { hasSecrets: Boolean(this.hub.secrets), hasSchema: features.includes("schema"), hasTabs: Object.values(writers).includes("second tab") });
    this.ledger.isStrict = features.includes("strict lists");
    if (features.includes("releases")) this.releases = new Releases(this);
    await this.releases?.release("the first shape");
    if (features.includes("roles")) this.roles = new Roles(this);
    await this.roles?.start();
    if (features.includes("object restores")) this.restores = new Restores(this);
    await this.restores?.backUp();
    for (const [name, kind] of Object.entries(writers)) {
      const writer = Object.assign(this.#newWriter(name, kind), { strictLists: this.ledger.isStrict, isDevice: features.includes("device options"), loadsOnDemand: features.includes("closed copies") });
      this.writers.push(writer);
      if (!writer.link) continue;
      await this.open(writer, { online: true });
      await this.sync(writer);
      await this.save(writer);
    }
  }

  createObject() {
    const { features } = this.setup;
    const doc = new Y.Doc();
    for (const [key, value] of Object.entries(structuredClone(INITIAL))) doc.getMap("data").set(key, toYjs(LAYOUT.members[key], value));
    const identity = features.includes("owner's copy") ? `hyperty://example.org/${OWNING_WRITER}` : undefined;
    return this.hub.create(doc, { schema: features.includes("schema") ? SCHEMA : undefined, rules: features.includes("rules") && RULES, identity });
  }

  #newWriter(name, kind) {
    const { hub, ledger } = this;
    switch (kind) {
      case "cpp": return new CppWriter(name, hub, this.processOf(name, kind));
      case "cpp without a file": return new CppWriter(name, hub, this.processOf(name, "cpp"), { hasFile: false });
      case "c": return new CWriter(name, hub, this.processOf(name, kind));
      case "python": return new PythonWriter(name, hub, this.processOf(name, kind));
      case "javascript": return new JavaScriptWriter(name, hub, new Disk({ mayBlock: this.setup.features.includes("blocked tabs") }));
      case "second tab": return new JavaScriptWriter(name, hub, this.writers.find((first) => `${first.name}2` === name).disk);
      case "rest": return new RestWriter(name, hub);
      default: return new YjsWriter(name, hub, () => ledger.editsOf(name).forEach((edit) => (edit.mayBeLost ||= edit.delivered === Infinity)));
    }
  }

  /** Each step has its own random numbers, so that a race with another winner changes few later steps. */
  async #chooseStep(index) {
    const chance = new Chance(this.setup.seed * 1000 + index);
    const events = Object.entries(EVENTS).filter(([, { needs = [] }]) => [needs].flat().every((feature) => this.setup.features.includes(feature)));
    const last = this.script.at(-1);
    const goesOn = last?.keepsTurn || (last?.change && this.setup.features.includes("old records") && chance.chance(NEXT_EDIT));
    const event = !goesOn && chance.weighted([[100, null], ...events.map(([name, { weight }]) => [weight, name])]);
    if (!event) {
      const number = this.script.flatMap(halvesOf).length + 1;
      const writer = goesOn ? this.writers.find(({ name }) => name === last.by) : chance.pick(this.writers);
      if (writer.isClosed) return { event: "open the copy", by: writer.name };
      return number <= EDITS_MAX && chooseEdit(this, writer, chance, number);
    }
    const { for: applies, choose, isLocal } = EVENTS[event];
    const stalled = this.setup.features.includes("stalls") && !isLocal && this.writers[Math.floor(index / STALL_STEPS) % this.writers.length];
    const writer = applies && chance.pick(this.writers.filter((each) => each !== stalled && applies(each)));
    return (writer || !applies) && { event, by: writer?.name, argument: choose?.(chance, this.setup) };
  }

  async #perform(step) {
    if (!step.change || step.by !== this.script.at(-1)?.by) await clock.endTurn();
    this.script.push(step);
    const writer = this.writers.find(({ name }) => name === step.by);
    if (step.change || EVENTS[step.event].opens) await reopenCopy(this, writer);
    if (step.change) await performEdit(this, writer, step);
    else await EVENTS[step.event].perform(this, writer, step.argument);
    if (step.keepsTurn) return;
    await clock.endTurn();
    await clock.advance(0);
  }

  /** Tabs share their queue, so any of them may send the edit of `writer`. */
  isOffline(writer) {
    return this.writers.every(({ name, link }) => userOf(name) !== userOf(writer.name) || link?.isOffline);
  }

  /** Starts a client, or calls `start`. Unless it may go `online`, it must open the object from its storage. */
  async open(writer, { online = false, start = () => writer.open() } = {}) {
    if (online) await returnGrant(this, writer);
    let isOpen = false;
    const opening = Promise.resolve(start()).finally(() => (isOpen = true));
    opening.catch(() => {}); // awaited below
    await this.until(`${writer.name} does not open the object`, async () => {
      await writer.settle();
      if (!isOpen && !(online && (await this.#exchange(writer)))) await writer.wait();
      return isOpen;
    });
    await opening;
    if (this.setup.features.includes("presence") && !writer.isClosed) await writer.setPresence({ name: writer.name, round: 1 });
  }

  async restart(writer, how) {
    await writer.close(how);
    this.copies.delete(writer);
    await this.open(writer);
  }

  async save(writer) {
    await writer.save?.();
    for (const edit of this.ledger.editsOf(writer.name)) edit.saved = true;
  }

  async read(writer) {
    const copy = await writer.read();
    if (copy) this.ledger.inspect(copy, writer.name);
    return copy;
  }

  push(writer, frames) {
    for (const edit of this.ledger.editsOf(writer.name)) edit.heldUntil ??= this.ledger.time;
    return (this.releases ?? this.roles)?.push(writer, frames) ?? writer.link.push(frames);
  }

  async pull(writer, frames) {
    for (const edit of this.ledger.editsOf(writer.name)) edit.catchesUp ??= edit.isOffline || edit.connection < writer.link.connections;
    const received = await writer.link.pull(frames);
    if (received) await writer.settle();
    await this.releases?.upgradeIfEnded(writer);
    return received;
  }

  async #exchange(writer) {
    const sent = await this.push(writer);
    return (await this.pull(writer)) || sent;
  }

  /** Lets a writer's traffic flow until it and the hub have the same content, or until a closed copy is flushed. */
  async sync(writer) {
    await clock.endTurn();
    await returnGrant(this, writer);
    await replaceSilentLink(this, writer);
    if (writer.link) await raiseLimit(this);
    // A closed copy without unsent edits does not learn that the hub has lost the object.
    if (this.ledger.basisOf(writer.name) < this.lostAt) await reopenCopy(this, writer);
    let own, stored;
    const difference = () => Object.keys({ ...own, ...stored }).filter((key) => !isDeepStrictEqual(own[key], stored[key]))
      .map((key) => `; it has ${key} = ${JSON.stringify(own[key])}, and the hub ${JSON.stringify(stored[key])}`);
    await this.until(() => `${writer.name} does not catch up${difference().join("")}`, async () => {
      if (!writer.link) return true;
      let caughtUp = await writer.hasCaughtUp();
      while (await this.#exchange(writer)) caughtUp = false;
      if (caughtUp || (await writer.hasCaughtUp())) {
        if (!writer.isClosed) [own, { value: stored }] = await Promise.all([writer.read(), this.hub.content()]);
        if (isDeepStrictEqual(own, stored) && !(await this.#exchange(writer))) return true;
      }
      await writer.wait();
      return false;
    });
    for (const report of writer.takeReports?.() ?? []) this.ledger.report(writer.name, report);
    if (writer.isClosed) this.ledger.flushed(writer.name);
    else this.ledger.synced(writer.name);
    this.ledger.auditDenied((await this.hub.content()).value);
  }

  /** Syncs all writers until the hub stays the same, and checks the promise. */
  async audit() {
    for (const { disk } of this.writers) disk?.unblock();
    for (let etag; etag !== (await this.hub.content()).etag; ) {
      ({ etag } = await this.hub.content());
      for (const writer of this.writers) await this.sync(writer);
    }
    this.ledger.audit(await this.hub.stored());
    await this.files.audit();
    await this.releases?.audit();
    await this.hub.secrets?.audit(this.writers);
  }

  /** Checks the states that the clients have set at their start, and then new ones. */
  async #auditPresence() {
    const clients = this.writers.filter(({ link }) => link);
    // After maintenance, a JavaScript client waits for a timer before it subscribes again.
    if (this.restores) await clock.advance(5000);
    // While one client waits for a timer, another may give up its connection.
    for (let now; now !== Date.now(); ) {
      now = Date.now();
      for (const client of clients) await this.sync(client);
    }
    // Virtual time stands still from here, since a renewal would bring back a state that a client has lost.
    for (const round of [1, 2]) {
      if (round > 1) for (const client of clients) await client.setPresence({ name: client.name, round });
      for (let isBusy = true; isBusy; ) {
        isBusy = false;
        for (const client of clients) {
          await client.settle();
          if (await this.#exchange(client)) isBusy = true;
        }
      }
      const seen = new Map(await Promise.all(clients.map(async (client) => [client.name, await client.presence()])));
      if (round > 1 || realNow() - this.#startedAt < PRESENCE_MS) auditPresence(seen, round);
    }
  }

  async until(problem, attempt) {
    const end = realNow() + PATIENCE_MS;
    for (let round = 0; !(await attempt()); round++) {
      if (realNow() > end) throw new Fault("stuck", typeof problem === "string" ? problem : problem());
      if (round > 3) this.hub.touch(); // it has timers of its own
      if (round > 100) await sleep(20);
    }
  }
}
