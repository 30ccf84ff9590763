// Rebuilds a document from the hub's state and the queued edits: after a rejection, a compaction, a
// concurrent creation, or another tab's rebuild. docs/internals/decisions/0031-edits-after-a-rejection.md
// has the reasons.
//
// Until the rebuild ends, the program keeps its document and the queue keeps the edits as they were
// made. An attempt starts from the hub's state and reapplies them. A further rejection ends the attempt.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import type { Position } from "../codec.js";
import { SynclineError } from "../error.js";
import type { Foresight } from "../foresight.js";
import { idKey } from "../insertions.js";
import { placesOf } from "../paths.js";
import type { Outbox } from "../queue/outbox.js";
import { deletionOf } from "../queue/queue.js";
import type { Edit, Queued } from "../queue/queue.js";
import { mergeContent } from "../tentative/merge.js";
import { deleteUnits, deletionsFrom, idsOf } from "../updates.js";
import type { Deletions } from "../updates.js";
import { viewOfDocument } from "../view_mark.js";
import type { Views } from "../view_mark.js";
import { ConfirmedState } from "./confirmed.js";
import type { Crossing, IdMap } from "./id_map.js";
import type { Notices } from "./notices.js";
import { Made, Reapplier } from "./reapply.js";
import type { QueueUnits } from "./reapply.js";
import { Translation } from "./translation.js";
import { keptAgainst } from "./unnoticed.js";
import { writesOf } from "./writes.js";
import type { Write } from "./writes.js";

/** The edits that an attempt sends before it waits for the answers. It doubles each time. */
const BATCH_FIRST = 16;

/** The hub's state, as the hub has sent it or the storage has kept it. */
export interface HubState {
  updates: Uint8Array[];
  incarnation: string;
  /** The hub's clocks, if `updates` only continue the confirmed state. */
  clocks?: Map<number, number> | undefined;
}

/** How the old document's IDs relate to the hub's. */
export interface Origin {
  /** The ID maps to the hub's incarnation, by old incarnation. "" is the document's own. */
  maps: Map<string, IdMap>;
  /** Content that the old document began with, and that the hub's object has under other IDs. */
  initial?: Y.Doc;
  /** Describes the writes that have no place in the hub's state. */
  whyLost: SynclineError;
}

/** What became of an edit while its document is being rebuilt. */
export type Outcome =
  | { kind: "accepted" }
  /** `partly`: the hub may have accepted some of its writes. */
  | { kind: "rejected"; error: SynclineError; paths: string[]; partly: boolean }
  /** Another tab has reapplied or rejected it. `into`: the incarnation of that tab's copy, if it is another. */
  | { kind: "taken"; into?: string };

export interface Rebuilt {
  doc: Y.Doc;
  /** The hub's state. */
  state: Uint8Array;
  /** The old edits with a creation that was merged into its rival. */
  merged: Queued[];
  /** The compactions across which edits were reapplied. */
  crossings: Crossing[];
  /** The ID in the new document of what had `id` in the old one. */
  translate(id: Y.ID): Y.ID;
}

class Attempt {
  readonly doc: Y.Doc;
  readonly views: Views;
  /** The index of the first queued edit that has not been reapplied. */
  next = 0;
  batch: Queued[] = [];
  batchMax = BATCH_FIRST;
  /** The edits that gave way to a concurrent change. */
  readonly gaveWay = new Set<Queued>();
  readonly rejected: { number: number; error: SynclineError; paths: Set<string>; writes: Write[] }[] = [];
  private readonly reappliers = new Map<string, Reapplier>();
  private readonly made = new Made();
  private deleted: Deletions | undefined;
  private arrived: Deletions | undefined;
  private tentative: { last: number; units: Deletions } | undefined;
  private readonly queue: QueueUnits = {
    deleted: () => (this.deleted ??= Y.mergeDeleteSets(this.outbox.items.map(({ update }) => Y.decodeUpdate(update).ds))),
    arrived: () => (this.arrived ??= deletionsFrom(this.outbox.items.flatMap((item) => item.arrived ?? []))),
    tentative: () => {
      // The program may write during an attempt.
      const { last } = this.outbox;
      if (this.tentative?.last !== last) this.tentative = { last, units: deletionsFrom(this.outbox.marks) };
      return this.tentative.units;
    },
  };

  constructor(
    readonly before: Y.Doc,
    base: readonly Uint8Array[],
    readonly origin: Origin,
    private readonly outbox: Outbox,
    private readonly foresight: Foresight,
  ) {
    const { gc, gcFilter, guid, meta } = before;
    this.doc = new Y.Doc({ gc, gcFilter, guid, meta });
    this.doc.transact(() => base.forEach((update) => Y.applyUpdate(this.doc, update)));
    this.views = { before: viewOfDocument(before), now: viewOfDocument(this.doc) };
    if (origin.initial) mergeContent(origin.initial.getMap("data"), this.doc.getMap("data"), this.reapplier("").ids.give);
  }

  /** Notes a rejected edit. The edits of one batch or turn that the same rule denies share a notice. */
  reject({ number }: Queued, { error, paths }: { error: SynclineError; paths: string[] }, writes: Write[]): void {
    let notice = this.rejected.at(-1);
    if (notice?.number !== number || error.rule === "" || notice.error.rule !== error.rule) this.rejected.push((notice = { number, error, paths: new Set(), writes: [] }));
    for (const path of paths) notice.paths.add(path);
    for (const write of writes) notice.writes.push(write);
  }

  /** `incarnation`: that of the edit, if it is not the old document's. */
  reapplier(incarnation = ""): Reapplier {
    let reapplier = this.reappliers.get(incarnation);
    if (!reapplier) {
      const ids = new Translation(this.doc, this.origin.maps.get(incarnation) ?? null);
      this.reappliers.set(incarnation, (reapplier = new Reapplier(incarnation ? new Y.Doc() : this.before, this.doc, ids, this.made, this.queue, this.views, this.foresight)));
    }
    reapplier.ids.refresh();
    return reapplier;
  }
}

export class Recovery {
  /** Whether a rebuild is due or under way. */
  active = false;
  readonly confirmed = new ConfirmedState();
  /** The program writes without seeing some stored edits. */
  hidesEdits = false;

  /** The rebuild waits until the hub has answered the edits up to this number. */
  private awaited = -1;
  private attempt: Attempt | null = null;
  private readonly outcomes = new Map<Queued, Outcome>();
  /** The update that was last sent for each edit. */
  private readonly posted = new Map<Queued, Uint8Array>();
  /** The writes of each edit that have no place any more. */
  private readonly lost = new Map<Queued, Write[]>();

  /** `post` sends an edit for a queued one. It returns false if it could not. */
  constructor(
    private readonly outbox: Outbox,
    private readonly foresight: Foresight,
    private readonly notices: Notices,
    private readonly post: (item: Queued, edit: Edit) => boolean,
  ) {}

  /**
   * Makes a rebuild due, and ends the current attempt. With `wait`, the document is replaced only when
   * the hub has answered what is queued now, so that several rejections cost the program one rebuild.
   */
  begin({ wait }: { wait: boolean }): void {
    if (wait && this.awaited < 0) this.awaited = this.outbox.last;
    this.active = true;
    this.attempt = null;
  }

  outcomeOf(item: Queued): Outcome | undefined {
    return this.outcomes.get(item);
  }

  settle(item: Queued, outcome: Outcome): void {
    this.outcomes.set(item, outcome);
  }

  /** Removes edits from the queue. Returns the writes of those that neither the hub nor another tab has taken. */
  abandon(doc: Y.Doc, matches: (item: Queued) => boolean = () => true): Write[] {
    const open = this.outbox.take(matches).filter((item) => (this.outcomes.get(item)?.kind ?? "rejected") === "rejected");
    return open.map((item) => item.original ?? item).flatMap(({ update, places }) => writesOf(update, doc, undefined, ({ id }) => places?.get(idKey(id))));
  }

  /** Ends the current attempt, because its channel is gone. */
  interrupt(): void {
    this.attempt = null;
  }

  /**
   * Starts to reapply the queue of `before` on the hub's state; `advance` returns the result. Every recovery
   * begins here. Returns false if the confirmed state does not lead to the hub's, which must then be downloaded.
   */
  rebase(before: Y.Doc, { updates, incarnation, clocks }: HubState, position: Position | null, origin: Origin): boolean {
    const { confirmed } = this;
    if (clocks) confirmed.extend(updates, position);
    else confirmed.reset(updates, position);
    this.active = true;
    const attempt = new Attempt(before, confirmed.updates, origin, this.outbox, this.foresight);
    const { doc, views } = attempt;
    const differs = clocks && !confirmed.matches(doc, clocks);
    // The next attempt may get another view, which cannot continue this one.
    if (differs || views.now !== "") confirmed.drop();
    if (differs) return false;
    this.attempt = attempt;
    for (const past of this.outbox.restoreOriginals((item) => !this.outcomes.has(item))) this.settle(past, { kind: "taken" });
    this.outbox.leaveOtherViews(views);
    // An edit must first be in the document's own IDs, so that a rejection can be described and divided.
    if (origin.maps.size > 0 || origin.initial || this.outbox.items.some(({ unapplied }) => unapplied)) this.awaited = -1;
    const hubHas = (update: Uint8Array): boolean => idsOf(update).every(({ client, to }) => to <= Y.getState(doc.store, client));
    for (const item of origin.maps.has("") ? [] : this.outbox.items.filter(({ incarnation }) => !incarnation)) {
      const outcome = this.outcomes.get(item);
      // A hub that was restored from a backup may have lost what it accepted.
      const wasStored = outcome?.kind === "accepted" || (outcome?.kind === "rejected" && outcome.partly);
      if (wasStored && !hubHas(this.posted.get(item) ?? item.update)) this.outcomes.delete(item);
      if (outcome?.kind === "taken" && (outcome.into ?? incarnation) !== incarnation) this.outcomes.delete(item);
      if (!this.outcomes.has(item) && !item.restores && item.setbacks === 0 && keptAgainst(item.update, doc).some(({ parentSub }) => parentSub !== null)) {
        const error = new SynclineError(403, "refused_before", "the hub rejected this edit on an earlier connection");
        this.settle(item, { kind: "rejected", error, paths: [], partly: true });
      }
    }
    this.outbox.unbatch((item) => !this.outcomes.has(item));
    return true;
  }

  /** Applies another client's update to the current attempt. */
  received(update: Uint8Array): void {
    if (this.attempt) Y.applyUpdate(this.attempt.doc, update);
  }

  /** Sends the next edits that the rebuild waits for. If there are none, it ends the rebuild at `position`. */
  advance(position: Position | null): Rebuilt | null {
    const { attempt, outbox } = this;
    if (!attempt || attempt.batch.some((item) => !this.outcomes.has(item))) return null;
    if (attempt.batch.length > 0) attempt.batchMax *= 2;
    attempt.batch = [];
    while (attempt.batch.length < attempt.batchMax && (outbox.items[attempt.next]?.number ?? Infinity) <= this.awaited) {
      const item = this.takeNext(attempt);
      const edit = this.reapply(attempt, item);
      if (!edit) continue;
      this.posted.set(item, edit.update);
      if (!this.post(item, edit)) return null;
      attempt.batch.push(item);
    }
    return attempt.batch.length === 0 ? this.finish(attempt, position) : null;
  }

  /** Puts the remaining edits into the new document and the queue, and reports what was undone. */
  private finish(attempt: Attempt, position: Position | null): Rebuilt {
    const { outbox, notices } = this;
    const { doc, origin } = attempt;
    const state = Y.encodeStateAsUpdate(doc);
    if (attempt.views.now === "") this.confirmed.reset([state], position);
    const edits = this.reapplyRest(attempt);
    const { items } = outbox;
    outbox.reset(edits);
    const doubled = items.flatMap(({ update, incarnation }) => idsOf(update).flatMap(({ client, from, to }) => attempt.reapplier(incarnation).ids.doubled({ client, clock: from, len: to - from })));
    if (doubled.length > 0) {
      doc.transact((transaction) => deleteUnits(transaction, doubled));
      outbox.add(deletionOf(doubled));
    }
    if (items.some((item) => this.outcomes.get(item)?.kind === "taken")) notices.addFromOtherTabs();
    for (const { error, paths, writes } of attempt.rejected) notices.add(error, [...paths], writes);
    const lost = (restores: boolean): Write[] => items.flatMap((item) => (item.restores === restores ? (this.lost.get(item) ?? []) : []));
    notices.addLost(origin.whyLost, lost(false));
    notices.addLost(new SynclineError(409, "depends_on_refused", "content was undone because the hub had lost it and cannot take it back"), lost(true));
    this.active = this.hidesEdits = false;
    this.awaited = -1;
    this.attempt = null;
    const merged = items.filter((item) => this.outcomes.get(item)?.kind !== "taken" && attempt.reapplier(item.incarnation).mergedEdits.has(item));
    const crossings = [...origin.maps].flatMap(([from, map]) => {
      const edits = items.filter((item) => (item.incarnation ?? "") === from && !this.outcomes.has(item));
      const clients = new Set(edits.flatMap(({ update }) => idsOf(update).map(({ client }) => client)));
      return clients.size > 0 ? [map.crossingOf(clients)] : [];
    });
    for (const each of [this.outcomes, this.posted, this.lost]) each.clear();
    return { doc, state, merged, crossings, translate: attempt.reapplier().shownAt };
  }

  /**
   * Reapplies the edits that the rebuild does not wait for. One that gives way behind another tab's edit
   * is provisional, since the hub may reject that edit. So are the later ones that had to change.
   */
  private reapplyRest(attempt: Attempt): [Queued, Edit][] {
    const { doc, origin } = attempt;
    const edits: [Queued, Edit][] = [];
    const writers = new Set<string | undefined>();
    let hasProvisional = false;
    /** By incarnation: the edits before this index are in the past of a provisional one. */
    const passed = new Map<string | undefined, number>();
    while (attempt.next < this.outbox.items.length) {
      const item = this.takeNext(attempt);
      let edit = this.reapply(attempt, item);
      const isInDoubt: boolean = hasProvisional || (attempt.gaveWay.has(item) && [...writers].some((writer) => writer !== item.writer));
      // No later rebuild knows how the IDs of `initial` were paired.
      if (isInDoubt && edit?.update !== item.update && !this.outcomes.has(item) && !item.relayed && !origin.initial) {
        const incarnation = origin.maps.get(item.incarnation ?? "")?.from;
        const { mergedEdits } = attempt.reapplier(item.incarnation);
        const earlier = this.outbox.items.slice(passed.get(item.incarnation), attempt.next - 1);
        const past = earlier.filter((each) => each.incarnation === item.incarnation && (attempt.gaveWay.has(each) || mergedEdits.has(each)));
        passed.set(item.incarnation, attempt.next);
        edit = { ...(edit ?? deletionOf([])), original: { ...item, madeIn: edit?.madeIn ?? item.madeIn, incarnation, past } };
        this.lost.delete(item);
        hasProvisional = true;
      }
      if (!edit) continue;
      // A later edit may delete the places.
      edits.push([item, { ...edit, places: placesOf(edit.update, doc, item.places) }]);
      if (!item.relayed) writers.add(item.writer);
    }
    return edits;
  }

  /** Returns the next item to reapply. A turn is first divided if one of its edits cannot be made. */
  private takeNext(attempt: Attempt): Queued {
    const item = this.outbox.items[attempt.next]!;
    if (!this.outcomes.has(item)) {
      const reapplier = attempt.reapplier(item.incarnation);
      // Each denial by the hub costs an attempt, so after the first one the client applies the rules itself.
      const rejection = attempt.rejected.some(({ error }) => error.reason === "denied") && reapplier.foresee(item, this.notices.url);
      const fails = rejection || (item.wholes?.length && reapplier.lacksPlace(item));
      if (fails && this.outbox.split(item, attempt.before)) return this.takeNext(attempt);
      if (rejection) this.settle(item, { kind: "rejected", ...rejection, partly: false });
    }
    ++attempt.next;
    return item;
  }

  private reapply(attempt: Attempt, item: Queued): Edit | null {
    const reapplier = attempt.reapplier(item.incarnation);
    const outcome = this.outcomes.get(item);
    if (outcome?.kind === "rejected") {
      this.lost.delete(item);
      // Some values of an edit that was denied whole may be allowed.
      attempt.reject(item, outcome, reapplier.undo(item, { invalid: outcome.partly || outcome.error.code !== 403 }));
    } else if (outcome) {
      reapplier.skip(item);
    } else {
      const { made, lost, gaveWay } = reapplier.reapply(item);
      if (gaveWay) attempt.gaveWay.add(item);
      const vanished = item.unaware ? reapplier.vanished(item) : [];
      this.lost.set(item, [...lost, ...vanished.filter((write) => !lost.some((each) => equalityDeep(each, write)))]);
      const wholes = item.wholes?.map((whole) => whole.flatMap((units) => reapplier.ids.runsIn(units)).map(({ to, len }) => ({ ...to, len })));
      return made && { wholes, madeIn: made.madeIn, viaView: item.viaView, restores: item.restores, isUndo: item.isUndo, update: made.update, marks: made.marks, relayed: made.relayed, blind: made.blind };
    }
    return null;
  }
}
