// The events between edits.
//
//   weight    how often it is drawn; an edit has the weight 100
//   needs     the feature or features of a profile that it needs
//   for       selects the writers that it can happen to; without it, it concerns no single writer
//   isLocal   it can also happen to a writer whose connection is stalled
//   opens     its writer first opens a closed copy
//   choose    draws its `argument`
//   perform   makes it happen, and tells the ledger what that means for the promise
import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { BLOCKED_TAB_EVENTS } from "./blocked_tabs.mjs";
import { isWithin, kindOf, nodesOf, RULES, storedAt } from "./board.mjs";
import { canClose, closeCopy, reopenCopy } from "./closed_copies.mjs";
import { withValue } from "./edit.mjs";
import { forget, keepsCopy, unsubscribe } from "./leaving.mjs";
import { countTokens, effectsOf, movedBetween } from "./effects.mjs";
import { GRANT_EVENTS } from "./lost_grants.mjs";
import { loseObject } from "./lost_objects.mjs";
import { Fault } from "./model.mjs";
import { someMigration } from "./releases.mjs";
import { signOut } from "./sign_outs.mjs";
import { SILENT_LINK_EVENTS } from "./silent_links.mjs";
import { TENANT_EVENTS } from "./tenants.mjs";
import { clock } from "./world/clock.mjs";

const isClient = (writer) => writer.link;
const isTab = (writer) => writer.disk;
const someFrames = (chance) => chance.pick([1, 2, undefined, undefined]);

const LOCK = { effect: "deny", actions: "write", who: "hyperty://example.org/*", path: "/budget" };

async function lockBudget({ hub, ledger }, isLocked) {
  await hub.ok("PUT", "/access", { body: { version: 2, rules: isLocked ? [...RULES, LOCK] : RULES } });
  if (isLocked) ledger.lock("budget");
  else ledger.unlock();
}

/** An undo is an edit, whose effects the ledger reads from the writer's copy. It may remove only the writer's own work. */
async function undo(run, writer, direction) {
  const before = await run.read(writer);
  // C++ and Python refuse an undo that would break the schema, such as of a shape that a release has ended.
  const isRefused = await writer.undo(direction).then(() => false, (error) => ((run.releases || run.ledger.hasSchema) && error.code === 422) || Promise.reject(error));
  await writer.settle();
  const after = await run.read(writer);
  if (isRefused && !isDeepStrictEqual(before, after)) throw new Fault("half of a failed call", `${writer.name} changed its copy although the ${direction} failed`);
  const own = run.ledger.editsOf(writer.name);
  const overwritten = own.flatMap(({ overwrote }) => overwrote || []);
  const effects = effectsOf(before, after, { moved: own.flatMap(({ moved }) => moved ?? []), destroyed: overwritten });
  const isOwn = (token) => own.some(({ puts }) => puts.some((put) => put.token === token));
  for (const { token, place } of effectsOf(before, after).takes) {
    const isContained = effects.destroyed.some((container) => container !== place && isWithin(place, container));
    const isKept = effects.puts.some((put) => put.token === token);
    if (!isOwn(token) && !isContained && !isKept) throw new Fault("undid another's edit", `${writer.name} removed ${token} at ${place}`);
  }
  run.copies.delete(writer);
  // YKeyValue removes one of two records with the same key.
  const doublesShape = run.setup.writers.yjs && effects.puts.some(({ place, count }) => isWithin(place, "shapes") && count > 1);
  const recorded = run.ledger.record(writer.name, effects, { isUndo: true, dependent: true, isCompound: true });
  Object.assign(recorded, { mayBeLost: doublesShape, isOffline: run.ledger.hasHub && run.isOffline(writer) });
}

/** Resuming is a new edit. It restores all of the rejected one, or fails and changes nothing. */
async function resume(run, writer) {
  writer.disk?.unblock();
  await run.sync(writer);
  const before = await run.read(writer);
  const writes = await writer.resume().catch((error) => {
    if (![403, 404, 409, 422].includes(error.code)) throw error;
    return [];
  });
  await writer.settle();
  const after = await run.read(writer);
  if (writes.length === 0) {
    if (!isDeepStrictEqual(before, after)) throw new Fault("half resumed", `${writer.name} changed its copy although resuming failed`);
    return;
  }
  // JavaScript also lists the values that their author has removed or overwritten since.
  const withdrawn = isTab(writer) ? run.ledger.takenBy(writer.name) : [];
  const resumed = writes.flatMap((write) => run.ledger.tokensIn(write)).filter((token) => countTokens(after).has(token) || !withdrawn.includes(token));
  const missing = resumed.filter((token) => !countTokens(after).has(token));
  if (missing.length > 0) throw new Fault("half resumed", `${writer.name} has no ${missing.join(", ")} after resuming ${JSON.stringify(writes)}`);
  const [had, has] = [before, after].map(countTokens);
  const doubled = resumed.filter((token) => has.get(token).count > Math.max(1, had.get(token)?.count ?? 0));
  if (doubled.length > 0) throw new Fault("duplicated", `${writer.name} has ${doubled.join(", ")} twice after resuming ${JSON.stringify(writes)}`);
  run.copies.delete(writer);
  // A resumed record replaces the one that is there. In JavaScript, so does a member.
  const replaced = nodesOf(before).filter(({ layout, value }) => layout.name && resumed.includes(value[layout.name])).map(({ place }) => place);
  const destroyed = isTab(writer) ? writes.filter(({ type, path, content }) => type === "set" && path.length === 1 && content instanceof Object).map(({ path }) => path[0]) : [];
  run.ledger.record(writer.name, effectsOf(before, after, { moved: [...(run.ledger.isStrict ? [] : movedBetween(before, after)), ...replaced], destroyed }), { dependent: true, isCompound: true });
}

/** Whether two strings have a letter in common between their common start and end. */
function rewritesLetters(old, now) {
  const [a, b] = [[...old], [...now]];
  while (a.length > 0 && a[0] === b[0]) [a, b].forEach((letters) => letters.shift());
  while (a.length > 0 && a.at(-1) === b.at(-1)) [a, b].forEach((letters) => letters.pop());
  return a.some((letter) => b.includes(letter));
}

/** Draws one of the run's members, or a member of one. */
function somePart(chance, { members }) {
  const member = chance.pick(members);
  return member === "point" ? [member, chance.pick(["x", "label"])] : [member];
}

/** With `path`, it restores only that part. */
async function revert({ hub, ledger }, _writer, fraction, path = []) {
  const { last } = await hub.json("/history?limit=1");
  const at = 2 + Math.floor(fraction * (last - 1));
  const [before, past] = [await hub.stored(), await hub.json(`/data?at=${at}`)];
  await hub.ok("POST", "/revert", { body: { at, only: path.length > 0 ? [`/${path.join("/")}`] : undefined } });
  const after = await hub.stored();
  const [old, now] = [before.toJSON(), after.toJSON()];
  const wanted = path.length > 0 ? withValue(old, path, storedAt(past, path)) : past;
  if (!isDeepStrictEqual(now, wanted)) throw new Fault("wrong revert", `the hub has ${JSON.stringify(now)}, not ${JSON.stringify(wanted)}`);
  const moved = movedBetween(old, now);
  // A plain string is one value, and so is each writer's part of a counter.
  if (kindOf(after.get("summary")) === "plain" && after.get("summary") !== before.get("summary")) moved.push("summary");
  // A revert compares texts by words, and each of these texts is one word.
  const texts = new Map(nodesOf(old).filter(({ layout, value }) => value && ["text", "string"].includes(layout.type)).map(({ place, value }) => [place, value]));
  for (const { place, value } of nodesOf(now)) if (texts.has(place) && value && rewritesLetters(texts.get(place), value)) moved.push(place);
  const destroyed = ["votes", "likes"].filter((counter) => old[counter] && !isDeepStrictEqual(old[counter], now[counter]));
  ledger.synced("reverter");
  Object.assign(ledger.record("reverter", effectsOf(old, now, { moved, destroyed })), { onlyOnHub: true, isByOwner: true });
  ledger.synced("reverter");
}

/** The hub gets the writer's edits, and the connection breaks before any answer arrives. */
async function loseAnswers(run, writer) {
  await run.push(writer);
  await writer.link.cut();
  await writer.settle();
}

const KILL = { isLocal: true, weight: 5, for: (writer) => writer.file, perform: (run, writer) => run.restart(writer, { crash: true }) };

export const EVENTS = {
  sync: { weight: 35, for: isClient, perform: (run, writer) => run.sync(writer) },
  send: { weight: 15, for: isClient, choose: someFrames, perform: (run, writer, frames) => run.push(writer, frames) },
  receive: { weight: 15, for: isClient, choose: someFrames, perform: (run, writer, frames) => run.pull(writer, frames) },
  audit: { weight: 3, perform: (run) => run.audit() },
  copy: {
    weight: 15,
    opens: true,
    for: (writer) => writer.copy,
    async perform(run, writer) {
      if (!writer.link) await run.sync(writer);
      run.copies.set(writer, { copy: await writer.copy(), basis: run.ledger.basisOf(writer.name) });
    },
  },

  disconnect: {
    needs: "offline",
    weight: 8,
    for: isClient,
    async perform(_run, writer) {
      await writer.link.cut();
      await writer.settle();
    },
  },
  "lose the answers": { needs: "rules", weight: 12, for: isClient, perform: loseAnswers },
  "send and disconnect": { needs: "stalls", weight: 5, for: isClient, perform: loseAnswers },
  "send and restart": {
    needs: "stalls",
    weight: 8,
    for: (writer) => writer.file || isTab(writer),
    async perform(run, writer) {
      await run.save(writer);
      await run.push(writer);
      await run.restart(writer);
    },
  },
  // Until its next sync a client hears nothing, so a long wait makes its socket look dead.
  wait: { needs: "offline", weight: 8, choose: (chance) => chance.pick([20, 600, 5000, 40_000]), perform: (_run, _writer, ms) => clock.advance(ms) },

  undo: { needs: "undo", isLocal: true, opens: true, weight: 20, for: (writer) => writer.undo, perform: (run, writer) => undo(run, writer, "undo") },
  redo: { needs: "undo", isLocal: true, opens: true, weight: 6, for: (writer) => writer.undo, perform: (run, writer) => undo(run, writer, "redo") },
  "resume a rejected edit": { needs: "resuming", opens: true, weight: 10, for: (writer) => writer.file || isTab(writer), perform: resume },
  revert: { needs: "revert", weight: 8, choose: (chance) => chance.below(100) / 100, perform: revert },
  "revert a part": {
    needs: "partial reverts",
    weight: 12,
    choose: (chance, setup) => [chance.below(100) / 100, somePart(chance, setup)],
    perform: (run, writer, argument) => revert(run, writer, ...argument),
  },
  // A writer that is behind then catches up from its state vector.
  "push the updates out of the hub's log": {
    needs: "short logs",
    weight: 15,
    async perform({ hub }) {
      for (const letter of "xy") await hub.ok("PUT", "/data/text?root=filler", { body: letter.repeat(70_000) });
    },
  },
  compact: {
    needs: "compaction",
    weight: 8,
    async perform({ hub, ledger }) {
      try {
        await hub.ok("POST", "/compact");
        ledger.wasCompacted = true;
      } catch (error) {
        if (error.reason !== "tenant_full") throw error;
      }
    },
  },

  "become a viewer": { needs: "roles", isLocal: true, weight: 20, for: () => true, perform: ({ roles }, writer) => roles.set(writer, "viewer") },
  "become an editor": { needs: "roles", isLocal: true, weight: 30, for: () => true, perform: ({ roles }, writer) => roles.set(writer, "editor") },
  "lock budget": { needs: "rules", weight: 8, perform: (run) => lockBudget(run, true) },
  "unlock budget": { needs: "rules", weight: 4, perform: (run) => lockBudget(run, false) },

  "write a secret": {
    needs: "hidden paths",
    weight: 10,
    choose: (chance) => chance.pick(["board", "point", "card", "vault"]),
    perform: ({ hub }, _writer, place) => hub.secrets.write(place),
  },
  "show the vault": { needs: "hidden paths", weight: 8, perform: ({ hub }) => hub.secrets.showVault(true) },
  "hide the vault": { needs: "hidden paths", weight: 8, perform: ({ hub }) => hub.secrets.showVault(false) },
  select: {
    needs: "hidden paths",
    weight: 8,
    for: isTab,
    choose: (chance) => (chance.chance(0.1) ? null : chance.pick([[""], ["", "vault:"]])),
    perform: (_run, writer, only) => writer.select(only),
  },
  "try a revert": {
    needs: "hidden paths",
    weight: 1,
    async perform({ hub }) {
      const { status } = await hub.request("POST", "/revert", { body: { at: 2 }, identity: "hyperty://example.org/ann" });
      if (status !== 403) throw new Fault("wrong revert", `a partial reader got ${status}`);
    },
  },

  "save and restart": {
    needs: "restarts",
    weight: 8,
    for: (writer) => writer.file || isTab(writer),
    async perform(run, writer) {
      await run.save(writer);
      await run.restart(writer);
    },
  },
  "stall disk": { needs: "reloads", weight: 8, for: isTab, perform: (_run, writer) => writer.disk.stall() },
  reload: { needs: "reloads", weight: 10, for: isTab, perform: (run, writer) => run.restart(writer, { crash: false }) },
  crash: {
    needs: "reloads",
    weight: 5,
    for: isTab,
    async perform(run, writer) {
      for (const edit of run.ledger.editsOf(writer.name).filter(({ saved }) => !saved)) {
        edit.onlyOnHub = true;
        edit.mayBeLost ||= edit.delivered === Infinity;
      }
      await run.restart(writer, { crash: true });
    },
  },

  release: { needs: "releases", weight: 10, choose: someMigration, perform: ({ releases }, _writer, name) => releases.release(name) },
  "release and require": {
    needs: "minimum versions",
    weight: 7,
    choose: someMigration,
    perform: ({ releases }, _writer, name) => releases.release(name, { isRequired: true }),
  },
  "release and kill the hub": {
    needs: ["releases", "kills"],
    weight: 7,
    choose: (chance, setup) => [someMigration(chance, setup), chance.pick([0, 0.2, 0.5, 1, 2, 5])],
    perform: ({ releases, setup }, _writer, [name, killAfterMs]) => releases.release(name, { killAfterMs, isRequired: setup.features.includes("minimum versions") }),
  },
  "forbid old records": { needs: "old records", weight: 50, perform: ({ releases }) => releases.release("forbid the unsent old records") },
  kill: { needs: "kills", ...KILL },

  "sign out": { needs: "sign-outs", weight: 10, for: (writer) => writer.file || isTab(writer), perform: (run, writer) => signOut(run, writer, { hasNetwork: true }) },
  "sign out on a dead link": { needs: "sign-outs", isLocal: true, weight: 10, for: (writer) => writer.file || isTab(writer), perform: (run, writer) => signOut(run, writer, { hasNetwork: false }) },

  unsubscribe: { needs: "leaving", opens: true, weight: 6, for: keepsCopy, perform: (run, writer) => unsubscribe(run, writer, { hasNetwork: true }) },
  "unsubscribe offline": { needs: "leaving", isLocal: true, opens: true, weight: 10, for: keepsCopy, perform: (run, writer) => unsubscribe(run, writer, { hasNetwork: false }) },
  forget: { needs: "leaving", weight: 5, for: (writer) => writer.file || isTab(writer), perform: forget },

  "lose the object": { needs: "lost objects", weight: 4, perform: loseObject },
  "lose the object and sign out": { needs: "lost objects", weight: 4, for: isClient, perform: loseObject },

  "lose power": { needs: "device options", ...KILL },
  // After a real second without an acknowledgement, a program holds its next edits back.
  "be slow": { needs: "device options", weight: 6, perform: () => sleep(1050) },

  "close the copy": { needs: "closed copies", isLocal: true, weight: 20, for: canClose, perform: closeCopy },
  "send and close the copy": {
    needs: "closed copies",
    weight: 8,
    for: canClose,
    async perform(run, writer) {
      await run.push(writer);
      await closeCopy(run, writer);
    },
  },
  "close the copy and die": {
    needs: "closed copies",
    isLocal: true,
    weight: 6,
    for: canClose,
    async perform(run, writer) {
      await closeCopy(run, writer);
      await KILL.perform(run, writer);
    },
  },
  "close the copy and audit": {
    needs: "closed copies",
    weight: 4,
    for: canClose,
    async perform(run, writer) {
      await closeCopy(run, writer);
      await run.audit();
    },
  },
  "open the copy": { needs: "closed copies", isLocal: true, weight: 5, for: (writer) => writer.isClosed, perform: reopenCopy },

  "back up the object": { needs: "object restores", weight: 10, perform: ({ restores }) => restores.backUp() },
  "restore the object": { needs: "object restores", weight: 10, perform: ({ restores }) => restores.restore() },
  "restore and kill the hub": {
    needs: ["object restores", "kills"],
    weight: 4,
    choose: (chance) => chance.pick([5, 10, 15, 20, 40]),
    perform: ({ restores }, _writer, killAfterMs) => restores.restore(killAfterMs),
  },
  "erase the history": { needs: "erasure", weight: 5, perform: ({ restores }) => restores.erase("/compact", { erase_history: true }) },
  "erase the identity": {
    needs: "erasure",
    isLocal: true,
    weight: 6,
    for: () => true,
    perform: ({ restores }, { name }) => restores.eraseIdentity(name),
  },

  "restart hub": {
    needs: "hub restarts",
    weight: 4,
    async perform({ hub }) {
      await hub.stop();
      await hub.start();
    },
  },
  "upload a file": { needs: "files", weight: 4, perform: (run) => run.files.upload() },
  "back up": {
    needs: "restore",
    weight: 6,
    async perform(run) {
      if (run.backupTime) return;
      await run.hub.backUp();
      run.files.backedUp();
      run.backupTime = run.ledger.time;
    },
  },
  // Clients send back what the hub has lost, or report it (decision 0013).
  restore: {
    needs: "restore",
    weight: 6,
    async perform(run) {
      if (!run.backupTime) return;
      const places = async () => nodesOf((await run.hub.content()).value).flatMap(({ place, value }) => (value === undefined ? [] : place));
      const isText = async () => kindOf((await run.hub.stored()).get("summary")) === "text";
      const [before, wasText] = [await places(), await isText()];
      await run.hub.restore();
      run.files.restored();
      if (wasText && !(await isText())) run.ledger.resentSummary();
      const after = await places();
      const lost = before.filter((place) => !after.includes(place));
      const resent = run.ledger.edits.filter(({ created }) => created.some((place) => lost.includes(place)));
      for (const edit of run.ledger.edits.filter(({ delivered }) => delivered > run.backupTime)) {
        edit.delivered = Infinity;
        edit.mayBeRejected = true;
        edit.deniedAt = null;
        edit.mayBeLost ||= edit.onlyOnHub || edit.writer === "rest";
      }
      for (const edit of resent) run.ledger.resent(edit);
      run.ledger.unlock(); // the backup has its own rules
      run.ledger.restoredAt = ++run.ledger.time;
      run.backupTime = 0;
    },
  },

  ...BLOCKED_TAB_EVENTS,
  ...GRANT_EVENTS,
  ...SILENT_LINK_EVENTS,
  ...TENANT_EVENTS,
};
