// Reapplies the queued edits of an old document to the hub's state. Every recovery does so here: after a
// rejection, a rival, a compaction, a changed view, a restore, or another tab's rebuild.
// docs/internals/decisions/0031-edits-after-a-rejection.md has the reasons.
import * as Y from "yjs";
import { SynclineError } from "../error.js";
import { isMark } from "../incarnation.js";
import { hasReached, isAmong, movedMeanwhile, overtakenUnits } from "../moves/overtaken.js";
import { OvertakenMoves } from "../moves/overtaken_moves.js";
import { removedElements } from "../moves/overtaken_removals.js";
import { placesOf } from "../paths.js";
import { divide } from "../queue/batch.js";
import { deletionOf, queued } from "../queue/queue.js";
import type { Queued } from "../queue/queue.js";
import { mergeContent } from "../tentative/merge.js";
import { deleteUnits, deletionsFrom, idsOf, outside, rangeOf, unitsIn } from "../updates.js";
import type { Units } from "../updates.js";
import { viewOfDocument } from "../view_mark.js";
import type { Crossing, IdMap } from "./id_map.js";
import { Made, Reapplier } from "./reapply.js";
import type { Context, Reapplied } from "./reapply.js";
import type { Succession } from "./succession.js";
import { UndoneEdits } from "./undone_edits.js";
import { keptAgainst } from "./unnoticed.js";
import { UnseenParts } from "./unseen_parts.js";
import type { Write } from "./writes.js";

/** The hub's state, as the hub has sent it or the storage has kept it. */
export interface HubState extends Pick<Context, "url" | "rules"> {
  incarnation: string;
  updates: readonly Uint8Array[];
  /** The clocks that `updates` must lead to, if that is in doubt. */
  clocks?: Map<number, number> | undefined;
  /** It comes from the storage, so the hub may have more of the queue. */
  isStored?: boolean;
  /** Other clients' updates that have arrived since. */
  later: readonly Uint8Array[];
}

/** How the old document's IDs relate to the hub's. */
export interface Origin {
  /** The ID maps to the hub's incarnation, by old incarnation. "" is the document's own. */
  maps: Map<string, IdMap>;
  /** Content that the old document began with, and that the hub's object has under other IDs. */
  initial?: Y.Doc;
  /** The hub's state in the old document's view, if that is another partial one. */
  former?: readonly Uint8Array[] | undefined;
  /** Describes the writes that have no place in the hub's state. */
  whyLost: SynclineError;
}

/** What is known to have become of an edit. `sent`: what was sent for it, if it was reapplied before. */
export type Outcome = { sent?: Reapplied | undefined } & (
  | { kind: "accepted" }
  /** `partly`: the hub may have accepted some of its writes. */
  | { kind: "rejected"; error: SynclineError; paths: string[]; partly: boolean }
  /** Another tab has reapplied or rejected it. `into`: the incarnation of that tab's copy, if it is another. */
  | { kind: "taken"; into?: string }
);

/** What a rebase has done with one edit, when the new document had the first `seen` of the later updates. */
export interface Step extends Reapplied {
  item: Queued;
  seen: number;
}

export interface Queue {
  items: readonly Queued[];
  outcomes: ReadonlyMap<Queued, Outcome>;
  /** The steps for the first items, from a trial on the same state. The hub has accepted their edits. */
  done: readonly Step[];
  /** The hub must answer the edits up to this number before there is a result. A trial has at most `trialMax` of them. */
  awaited: number;
  trialMax: number;
  /** The confirmed state on which the items were made. */
  base: Uint8Array[];
}

/** The edits of the steps after `done` are to be sent. `items` and `outcomes` replace those of the queue. */
export interface Trial {
  items: Queued[];
  outcomes: Map<Queued, Outcome>;
  steps: Step[];
}

export interface Rebased {
  doc: Y.Doc;
  /** The hub's state, which `doc` has with the edits of `queue`. */
  state: Uint8Array;
  queue: Queued[];
  rejected: { error: SynclineError; paths: string[]; writes: Write[] }[];
  /** The edits that the hub lacked, and the list elements that they remove although it no longer had those. */
  contested: { unsent: Queued[]; elements: Units[] };
  /** The ID in the new document of what had `id` in the old one. */
  translate(id: Y.ID): Y.ID;
  /** Null after a compaction, in another view, or for another object. */
  succession(): Succession | null;
  /** The old edits with a creation that was merged into its rival, a cancelled undo, or a rejected amount of a counter. */
  merged: Queued[];
  /** The compactions across which edits were reapplied. */
  crossings: Crossing[];
}

/**
 * Returns the new document, or a trial if the hub must first answer some edits, or null if the hub's
 * updates do not lead to its clocks. It changes none of its arguments, and has no other effect.
 */
export function rebase(before: Y.Doc, hub: HubState, queue: Queue, origin: Origin): Rebased | Trial | null {
  const run = new Run(before, hub, queue, origin);
  const { store } = run.doc;
  const { clocks } = hub;
  if (clocks && ![...clocks.keys(), ...store.clients.keys()].every((client) => isMark(client) || Y.getState(store, client) === (clocks.get(client) ?? 0))) return null;
  run.begin(queue);
  return run.reapplyAwaited(queue) ?? run.finish(queue);
}

/** The tab and incarnation of an edit. An undo cancels only their own removal, although another tab may have made the same. */
const authorOf = ({ writer = "", incarnation = "" }: Pick<Queued, "writer" | "incarnation">): string => `${writer} ${incarnation}`;

/** The working state of one call of `rebase`. */
class Run {
  readonly doc: Y.Doc;
  private readonly context: Context;
  private readonly reappliers = new Map<string, Reapplier>();
  private readonly outcomes: Map<Queued, Outcome>;
  private readonly steps: Step[] = [];
  /** The items that have no step yet, last first. */
  private rest: Queued[] = [];
  private seen = 0;
  /** Each denial by the hub costs an attempt, so after the first one the client applies the rules itself. */
  private foresees = false;
  private readonly unseen: UnseenParts | undefined;
  /** By the authors whose edits include an undo. */
  private readonly undone = new Map<string, UndoneEdits>();

  constructor(
    private readonly before: Y.Doc,
    private readonly hub: HubState,
    { items, outcomes }: Queue,
    private readonly origin: Origin,
  ) {
    const { gc, gcFilter, guid, meta } = before;
    const doc = (this.doc = new Y.Doc({ gc, gcFilter, guid, meta }));
    this.apply(hub.updates);
    this.outcomes = new Map(outcomes);
    const decoded = items.map(({ update }) => Y.decodeUpdate(update));
    const queue = {
      written: deletionsFrom(decoded.flatMap(({ structs }) => structs.map(rangeOf))),
      values: deletionsFrom(decoded.flatMap(({ structs }) => structs.filter((struct) => struct instanceof Y.Item && !(struct.content instanceof Y.ContentDeleted)).map(rangeOf))),
      deleted: Y.mergeDeleteSets(decoded.map(({ ds }) => ds)),
      tentative: deletionsFrom(items.flatMap(({ marks }) => marks)),
      arrived: items.flatMap(({ arrived }) => arrived ?? []),
    };
    this.context = { doc, queue, made: new Made(), views: { before: viewOfDocument(before), now: viewOfDocument(doc) }, rules: hub.rules, url: hub.url };
    this.unseen = origin.former && items.length > 0 ? new UnseenParts(origin.former, items) : undefined;
    if (origin.initial) mergeContent(origin.initial.getMap("data"), doc.getMap("data"), this.reapplier().ids.give);
  }

  /** Repeats the steps that are done. Each meets the document that it was made on, and so the same rivals. */
  begin({ items, done }: Queue): void {
    if (done.length === 0 && !this.origin.maps.has("")) for (const item of items) if (!item.incarnation) this.revise(item);
    for (const step of done) {
      this.apply(this.hub.later.slice(this.seen, (this.seen = step.seen)));
      this.reapplier(step.item).skip(step.item, step);
      this.add(step);
    }
    this.apply(this.hub.later.slice(this.seen, (this.seen = this.hub.later.length)));
    this.rest = items.slice(done.length).reverse();
    if (!this.hub.isStored) this.findUndone(items.slice(done.length));
  }

  private findUndone(items: Queued[]): void {
    const open = items.filter((item) => {
      const outcome = this.outcomes.get(item);
      return outcome?.kind === "rejected" ? !outcome.partly : outcome?.kind !== "accepted";
    });
    for (const author of new Set(open.filter(({ restored }) => restored).map(authorOf))) {
      const edits = open.filter((item) => authorOf(item) === author);
      const reapplier = this.reapplier(edits[0]);
      const undone = new UndoneEdits(edits, reapplier.before, reapplier.ids, reapplier.targets, this.context);
      reapplier.surviving = deletionsFrom([...unitsIn(reapplier.surviving), ...undone.surviving]);
      this.undone.set(author, undone);
    }
  }

  reapplyAwaited({ awaited, trialMax }: Queue): Trial | null {
    // After a trial, the hub's state would no longer show which removals it lacks.
    if (this.rest.some((item) => this.isUndone(item))) return null;
    let count = 0;
    while (count < trialMax && (this.rest.at(-1)?.number ?? Infinity) <= awaited) if (this.next().edit) ++count;
    const { steps, outcomes, rest } = this;
    return count > 0 ? { items: [...steps.map(({ item }) => item), ...rest.reverse()], outcomes, steps } : null;
  }

  finish({ base }: Queue): Rebased {
    const { doc, outcomes } = this;
    const state = Y.encodeStateAsUpdate(doc);
    const queue = this.reapplyRest();
    const items = this.steps.map(({ item }) => item);
    const doubled = items.flatMap((item) => idsOf(item.update).flatMap(({ client, from, to }) => this.reapplier(item).ids.doubled({ client, clock: from, len: to - from })));
    if (doubled.length > 0) {
      doc.transact((transaction) => deleteUnits(transaction, doubled));
      queue.push(queued(deletionOf(doubled), items.at(-1)!.number));
    }
    const merged = items.filter((item) => outcomes.get(item)?.kind !== "taken" && this.reapplier(item).mergedEdits.has(item));
    const crossings = [...this.origin.maps].flatMap(([from, map]) => {
      const edits = items.filter((item) => (item.incarnation ?? "") === from && !outcomes.has(item));
      const clients = new Set(edits.flatMap(({ update }) => idsOf(update).map(({ client }) => client)));
      return clients.size > 0 ? [map.crossingOf(clients)] : [];
    });
    return { doc, state, queue, rejected: this.rejected(state, base), contested: this.contested(state), translate: this.reapplier().shownAt, succession: () => this.succession(), merged, crossings };
  }

  private succession(): Succession | null {
    const { before, doc, origin, context: { views } } = this;
    if (origin.maps.has("") || origin.initial || views.before !== views.now) return null;
    const { ids } = this.reapplier();
    const isWhollyRejected = ({ item, invalid }: Step): boolean => {
      const outcome = this.outcomes.get(item);
      return invalid !== undefined && !item.incarnation && !(outcome?.kind === "rejected" && outcome.partly);
    };
    const edits = this.steps.filter(isWhollyRejected).map(({ item }) => Y.decodeUpdate(item.update));
    const rejected = deletionsFrom(edits.flatMap(({ structs }) => structs.filter((struct) => struct instanceof Y.Item).map(rangeOf)));
    return {
      before,
      doc,
      runsIn: (old) => [...ids.runsIn(old), ...outside(ids.absent(old), rejected).flatMap((units) => ids.collected(units))].sort((a, b) => a.clock - b.clock),
      undeleted: deletionsFrom(edits.flatMap(({ ds }) => unitsIn(ds))),
      yielded: deletionsFrom(outside(ids.allYielded, deletionsFrom(this.undone.get(authorOf({}))?.cancelled ?? []))),
    };
  }

  /** Whether an undo has cancelled a part of `item`. */
  private isUndone(item: Queued): boolean {
    return this.undone.get(authorOf(item))?.changes(item) ?? false;
  }

  /** Corrects the outcome of `item` by what the hub's state shows. */
  private revise(item: Queued): void {
    const { doc, outcomes } = this;
    const outcome = outcomes.get(item);
    // A hub that was restored from a backup may have lost what it accepted.
    const wasStored = outcome?.kind === "accepted" || (outcome?.kind === "rejected" && outcome.partly);
    if (wasStored && idsOf((outcome.sent?.edit ?? item).update).some(({ client, to }) => to > Y.getState(doc.store, client))) outcomes.delete(item);
    if (outcome?.kind === "taken" && outcome.into && outcome.into !== this.hub.incarnation) outcomes.delete(item);
    // The other tab may have cancelled an undo while its removal was on the way from this one.
    if (outcome?.kind === "taken" && item.restored && item.wasSent) outcomes.delete(item);
    if (outcomes.has(item) || item.restores || item.setbacks > 0 || !keptAgainst(item.update, doc).some(({ parentSub }) => parentSub !== null)) return;
    outcomes.set(item, { kind: "rejected", error: new SynclineError(403, "refused_before", "the hub rejected this edit on an earlier connection"), paths: [], partly: true });
  }

  /**
   * Reapplies the edits that the rebuild does not wait for. One that gives way behind another tab's edit
   * is provisional, since the hub may reject that edit. So are the later ones that had to change.
   */
  private reapplyRest(): Queued[] {
    const { origin, steps } = this;
    const queue: Queued[] = [];
    const writers = new Set<string | undefined>();
    let hasProvisional = false;
    /** By incarnation: the steps before this index are in the past of a provisional edit. */
    const passed = new Map<string | undefined, number>();
    while (this.rest.length > 0) {
      const step = this.next();
      const { item } = step;
      const { number, setbacks, fixed, writer, incarnation } = item;
      const isInDoubt: boolean = hasProvisional || (step.gaveWay === true && [...writers].some((each) => each !== writer));
      // No later rebuild knows how the IDs of `initial` were paired.
      if (isInDoubt && step.edit?.update !== item.update && !this.outcomes.has(item) && !item.relayed && !origin.initial) {
        const { mergedEdits, unmadeEdits } = this.reapplier(item);
        const past = steps.slice(passed.get(incarnation), -1).filter((each) => each.item.incarnation === incarnation && (each.gaveWay || mergedEdits.has(each.item) || unmadeEdits.has(each.item)));
        const original = { ...item, madeIn: step.edit?.madeIn ?? item.madeIn, incarnation: origin.maps.get(incarnation ?? "")?.from, past: past.map((each) => each.item) };
        Object.assign(step, { edit: { ...(step.edit ?? deletionOf([])), original }, lost: [] });
        passed.set(incarnation, steps.length);
        hasProvisional = true;
      }
      if (!step.edit) continue;
      // A later edit may delete the places.
      queue.push({ ...queued(step.edit, number), places: placesOf(step.edit.update, this.doc, item.places), setbacks, fixed, writer, rebased: true });
      if (!item.relayed) writers.add(writer);
    }
    return queue;
  }

  /** Makes the step for the next edit. A batch is first divided, and so is a turn if one of its edits cannot be made. */
  private next(): Step {
    const { outcomes } = this;
    const item = this.rest.pop()!;
    const reapplier = this.reapplier(item);
    if (!item.members && this.isUndone(item)) {
      const rest = this.undone.get(authorOf(item))!.leaveOut(item);
      reapplier.mergedEdits.add(item);
      if (!outcomes.has(item)) return this.add({ ...reapplier.reapply(rest), gaveWay: false, item, seen: this.seen });
    }
    if (!outcomes.has(item)) {
      const dropsParts = !item.relayed && !item.incarnation && this.unseen?.areDroppedBy(item, this.doc, (old) => reapplier.ids.find(old));
      const isOutdated = dropsParts || reapplier.hasOutdatedMove(item);
      const rejection = isOutdated ? { error: this.whyOutdated(), paths: [] } : this.foresees && !item.members && reapplier.foresee(item);
      const edits = (item.members || (rejection && !(isOutdated && item.unapplied)) || (item.wholes?.length && reapplier.lacksPlace(item))) && divide(item, this.before);
      if (edits) {
        for (const units of edits[0]!.arrived!) this.context.queue.arrived.push(units);
        for (const edit of edits.reverse()) this.rest.push(edit);
        return this.next();
      }
      if (dropsParts) this.unseen!.noteRejected(item);
      if (rejection) outcomes.set(item, { kind: "rejected", ...rejection, partly: false });
    }
    const outcome = outcomes.get(item);
    const add = (result: Reapplied): Step => this.add({ ...result, item, seen: this.seen });
    if (!outcome) return add(reapplier.reapply(item));
    // Some values of an edit that was denied whole may be allowed. Those beside an outdated move are not at fault either.
    if (outcome.kind === "rejected") return add(reapplier.undo(item, { invalid: outcome.partly || (outcome.error.code !== 403 && outcome.error.reason !== "moved_meanwhile") }));
    reapplier.skip(item);
    return add({ edit: null, lost: outcome.sent?.lost ?? [] });
  }

  /** In another view, the parts that the mover lacked may have been hidden. */
  private whyOutdated(): SynclineError {
    const { views, url } = this.context;
    if (views.before === views.now) return movedMeanwhile("a move was", url);
    return new SynclineError(403, "hidden", `an edit was undone because the value that it moves or replaces in ${url} has parts that its author did not see`);
  }

  private add(step: Step): Step {
    const outcome = this.outcomes.get(step.item);
    this.foresees ||= outcome?.kind === "rejected" && outcome.error.reason === "denied";
    this.steps.push(step);
    return step;
  }

  /** The edits of one batch or turn that the same rule denies are one rejected edit. So are all writes that have lost their place. */
  private rejected(state: Uint8Array, base: Uint8Array[]): Rebased["rejected"] {
    const moves = this.overtakenMoves();
    const inCopies = new Set(this.standing().filter((item) => moves.writesOnlyInCopies(item)));
    const aroundMoves = moves.isEmpty ? [] : [moves.writesInSources(this.unsent(state), base), moves.writesInCopies([...inCopies])];
    const groups: { error: SynclineError; steps: Step[]; paths: Set<string> }[] = [];
    const [unplaced, unrestored]: [Step[], Step[]] = [[], []];
    for (const step of this.steps) {
      const outcome = this.outcomes.get(step.item);
      if (outcome?.kind === "rejected") {
        const [{ error, paths }, last] = [outcome, groups.at(-1)];
        if (last?.steps[0]!.item.number !== step.item.number || error.rule === "" || last.error.rule !== error.rule) groups.push({ error, steps: [], paths: new Set() });
        groups.at(-1)!.steps.push(step);
        for (const path of paths) groups.at(-1)!.paths.add(path);
      } else if (step.lost.length > 0 && !inCopies.has(step.item)) (step.item.restores ? unrestored : unplaced).push(step);
    }
    const whyUnrestored = new SynclineError(409, "depends_on_refused", "content was undone because the hub had lost it and cannot take it back");
    const overtaken = this.origin.initial ? [] : this.reapplier().overtaken(this.standing());
    const units = deletionsFrom(overtakenUnits(overtaken));
    const lostIn = (steps: Step[]): Write[] => steps.flatMap(({ lost }) => lost);
    const placeless = lostIn(unplaced).filter((write) => !isAmong(write, units));
    // A place that a compaction has dropped has a reason of its own.
    const isCompacted = this.origin.maps.has("") && placeless.length < lostIn(unplaced).length;
    const losses = [
      { error: this.origin.whyLost, paths: [], writes: isCompacted ? [...overtaken, ...placeless] : placeless },
      { error: whyUnrestored, paths: [], writes: lostIn(unrestored) },
      ...[isCompacted ? [] : overtaken, ...aroundMoves].map((writes) => ({ error: movedMeanwhile("writes were", this.hub.url), paths: [], writes })),
    ];
    return [...groups.map(({ error, steps, paths }) => ({ error, paths: [...paths], writes: lostIn(steps) })), ...losses.filter(({ writes }) => writes.length > 0)];
  }

  /** The edits of the old document that were not rejected, undone or taken by another tab. */
  private standing(): Queued[] {
    return this.steps.map(({ item }) => item).filter((item) => !item.unapplied && !this.isUndone(item) && (this.outcomes.get(item)?.kind ?? "accepted") === "accepted");
  }

  /** Those of them that the hub lacked before this rebuild. */
  private unsent(state: Uint8Array): Queued[] {
    const clocks = this.origin.maps.get("")?.clocks ?? Y.parseUpdateMeta(state).to;
    return this.standing().filter((item) => this.outcomes.has(item) || !hasReached(item, clocks));
  }

  private overtakenMoves(): OvertakenMoves {
    const { views, queue } = this.context;
    const items = this.origin.initial || views.before !== views.now ? [] : this.steps.map(({ item }) => item).filter(({ unapplied }) => !unapplied);
    const isOutdated = (item: Queued): boolean => {
      const outcome = this.outcomes.get(item);
      return outcome?.kind === "rejected" && outcome.error.reason === "moved_meanwhile";
    };
    const isGone = (id: Y.ID): boolean => !Y.isDeleted(queue.written, id) && this.reapplier().targets.item(id)?.deleted !== false;
    return new OvertakenMoves(this.before, items, new Set(items.filter(isOutdated)), isGone);
  }

  private contested(state: Uint8Array): Rebased["contested"] {
    const { ids } = this.reapplier();
    const standing = this.origin.initial ? [] : this.standing();
    if (removedElements(standing, this.before).length === 0) return { unsent: [], elements: [] };
    const deleted = Y.mergeDeleteSets([...this.hub.updates, ...this.hub.later].map((update) => Y.decodeUpdate(update).ds));
    const unsent = this.unsent(state);
    const elements = removedElements(unsent, this.before).flatMap(({ client, clock, len }) => Array.from({ length: len }, (_, at) => ({ client, clock: clock + at, len: 1 })));
    return { unsent, elements: elements.filter((id) => (ids.find(id) ? Y.isDeleted(deleted, ids.find(id)!) : ids.isDropped(id))) };
  }

  /** The reapplier for the incarnation of an edit. Without one, that of the old document. */
  private reapplier({ incarnation = "" }: Pick<Queued, "incarnation"> = {}): Reapplier {
    const { reappliers } = this;
    if (!reappliers.has(incarnation)) reappliers.set(incarnation, new Reapplier(incarnation ? new Y.Doc() : this.before, this.origin.maps.get(incarnation) ?? null, this.context));
    return reappliers.get(incarnation)!;
  }

  private apply(updates: readonly Uint8Array[]): void {
    if (updates.length > 0) this.doc.transact(() => updates.forEach((update) => Y.applyUpdate(this.doc, update)));
  }
}
