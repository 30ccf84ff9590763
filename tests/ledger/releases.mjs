// The feature "releases": the owner changes the schema and the content, and turns old programs away.
//
// Release N writes N to the member `release`, and its schema allows no other value there.
import { isDeepStrictEqual } from "node:util";
import { isOldRecord, LAYOUT, RETIRED, tokensOf, WITH_RECORDS } from "./board.mjs";
import { effectsOf } from "./effects.mjs";
import { Fault } from "./model.mjs";
import { realNow, turn } from "./world/clock.mjs";

const set = (pointer, value) => ({ op: "set", pointer, value });
const DRAFT = { label: "draft.label", tags: ["draft1", "draft2"], notes: "=" };
const FIRST = { price: "price0", draft: DRAFT, chores: ["chore1", "chore2"], prefs: { pref1: "pref1", pref2: "pref2" }, diary: "@&", caption: "%~" };
const liveText = (text) => ({ $type: "text", text });
const newName = (member) => `${member}2`;

/** The migrations that take `member` away, and forbid its name. */
const retiring = (member) => ({
  [`move ${member}`]: (content) => member in content && {
    operations: [{ op: "move", from: `/${member}`, pointer: `/${newName(member)}` }],
    members: { [member]: undefined, [newName(member)]: content[member] },
    properties: { [member]: false },
  },
  [`delete ${member}`]: (content) => member in content && {
    operations: [{ op: "delete", pointer: `/${member}` }],
    members: { [member]: undefined },
    properties: { [member]: false },
  },
});

/** The schema of a member that holds records, of which none may have one of these names. */
function withoutRecords(member, names) {
  const { type, of } = LAYOUT.members[member];
  const record = { properties: { [of.name]: { not: { enum: names } } } };
  return type === "list" ? { items: record } : { additionalProperties: { properties: { value: record } } };
}

/**
 * Each takes the hub's content and the ledger. It returns its `operations`, the `members` that they leave, and the
 * schema's changed `properties`. It returns false if it does not apply.
 */
const MIGRATIONS = {
  "the first shape": ({ release }) => !release && {
    operations: Object.entries({ ...FIRST, draft: { ...DRAFT, notes: liveText(DRAFT.notes) }, diary: liveText(FIRST.diary) }).map(([name, value]) => set(`/${name}`, value)),
    members: FIRST,
    properties: { cost: false },
  },
  "only the number": () => ({}),
  "replace the price": ({ price }) => price !== undefined && {
    operations: [{ op: "move", from: "/price", pointer: "/lastPrice" }, set("/cost", "cost0")],
    members: { price: undefined, lastPrice: price, cost: "cost0" },
    properties: { price: false, cost: { type: "string" } },
  },
  "retire the draft": ({ draft, final }) => draft && !final && {
    operations: [{ op: "copy", from: "/draft", pointer: "/final" }],
    members: { final: draft },
    properties: { draft: { const: draft } },
  },
  "forbid the unsent old records"(content, { edits }) {
    const stored = tokensOf(content).map(({ token }) => token);
    const names = new Set(edits.flatMap(({ puts }) => puts.map(({ token }) => token)).filter((token) => isOldRecord(token) && !stored.includes(token)));
    return names.size > 0 && { properties: Object.fromEntries(WITH_RECORDS.map((member) => [member, withoutRecords(member, [...names])])) };
  },
  "a misfit": () => ({ operations: [set("/title", "!misfit")], properties: { point: false }, status: 422 }),
  ...Object.assign({}, ...RETIRED.map(retiring)),
};

export function someMigration(chance, { members }) {
  const member = chance.pick(members.filter((name) => RETIRED.includes(name)));
  return chance.weighted([[2, "replace the price"], [2, "retire the draft"], [6, `move ${member}`], [3, `delete ${member}`], [1, "only the number"], [1, "a misfit"]]);
}

export class Releases {
  /** The `{ schema, minimum, content }` after the last release. */
  #released;

  constructor(run) {
    this.run = run;
  }

  /** `isRequired`: it raises the minimum version. With `killAfterMs`, the hub is killed during or soon after the request. */
  async release(name, { isRequired = false, killAfterMs } = {}) {
    const { hub, ledger } = this.run;
    const before = await this.#state();
    const { operations = [], members, properties, status: expected = 200 } = MIGRATIONS[name](before.content, ledger) || {};
    const release = (before.content.release ?? 0) + 1;
    const wanted = {
      schema: { required: ["release"], properties: { ...before.schema?.properties, ...properties, release: { const: release } } },
      minimum: isRequired ? release : before.minimum,
      content: JSON.parse(JSON.stringify({ ...before.content, ...members, release })),
    };
    const body = { schema: wanted.schema, operations: [set("/release", release), ...operations], min_app_version: isRequired ? release : undefined };
    const request = hub.request("PUT", "/schema", { body });
    const answer = await (killAfterMs === undefined ? request : this.#killHub(request, killAfterMs));
    if (answer && answer.status !== expected) throw new Fault("wrong release", `the hub answered ${answer.status} ${answer.bytes}`);

    const after = (this.#released = await this.#state());
    const allowed = [expected === 200 && wanted, answer?.status !== 200 && before];
    if (!allowed.some((state) => isDeepStrictEqual(after, state))) throw new Fault("half a release", `the hub has ${JSON.stringify(after)}`);
    for (const member of RETIRED) if (!(member in after.content)) ledger.retired.add(member);
    ledger.synced("releaser");
    // The removal of a member excuses no silent loss of a later write to it, or in it.
    const effects = { ...effectsOf(before.content, after.content), destroyed: [] };
    Object.assign(ledger.record("releaser", effects), { isByOwner: true, mayBeRejected: false });
    ledger.synced("releaser");
  }

  /** Returns the answer to `request`, or null if the hub died first. */
  async #killHub(request, afterMs) {
    const answer = request.catch(() => null);
    await turn();
    for (const end = realNow() + afterMs; realNow() < end; ) await turn();
    await this.run.hub.stop();
    await this.run.hub.start();
    return answer;
  }

  async #state() {
    const { schema, min_app_version: minimum = 0 } = await this.run.hub.json("");
    return { schema, minimum, content: (await this.run.hub.content()).value };
  }

  #isTooOld(writer) {
    return writer.appVersion < this.#released.minimum;
  }

  /** As `Link.push`. The frames of a program that is too old must change nothing. */
  async push(writer, frames) {
    const before = this.#isTooOld(writer) && (await this.run.hub.content()).value;
    const sent = await writer.link.push(frames);
    if (before && !isDeepStrictEqual((await this.run.hub.content()).value, before)) throw new Fault("old program accepted", `${writer.name} has changed the content`);
    return sent;
  }

  /** Starts the newest version of a program that has been turned away. */
  async upgradeIfEnded(writer) {
    const reason = await writer.endReason();
    if (!reason) return;
    if (reason !== "upgrade_required" || !this.#isTooOld(writer)) throw new Fault("wrongly ended", `${writer.name} got ${reason} in version ${writer.appVersion}`);
    const { run } = this;
    const hasStorage = Boolean(writer.file || writer.disk);
    if (!hasStorage) for (const edit of run.ledger.editsOf(writer.name)) edit.mayBeLost ||= edit.delivered === Infinity;
    await run.save(writer);
    await writer.close();
    run.copies.delete(writer);
    writer.appVersion = this.#released.content.release;
    await run.open(writer, { online: !hasStorage });
  }

  /** Checks that the last release still holds, once all writers are in sync. */
  async audit() {
    const old = this.run.writers.find((writer) => writer.link && this.#isTooOld(writer));
    if (old) throw new Fault("old program accepted", `${old.name} is in sync`);
    const fixedPart = ({ schema, minimum, content: { release, lastPrice, final, price, draft, ...rest } }) =>
      ({ schema, minimum, release, lastPrice, final, price: lastPrice && price, draft: final && draft, moved: RETIRED.map((member) => rest[newName(member)]) });
    const [now, released] = [await this.#state(), this.#released].map(fixedPart);
    if (!isDeepStrictEqual(now, released)) throw new Fault("release undone", `the hub has ${JSON.stringify(now)}, not ${JSON.stringify(released)}`);
    const { content } = await this.#state();
    const back = RETIRED.find((member) => member in content && !(member in this.#released.content));
    if (back) throw new Fault("release undone", `the hub has ${back} again`);
    this.run.ledger.auditMoved(tokensOf(Object.fromEntries(RETIRED.map((member) => [member, content[newName(member)]]))));
  }
}
