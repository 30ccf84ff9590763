// Reapplies the queued edits of an old document to the hub's state. Every recovery does so here: after a
// rejection, a rival, a compaction, a changed view, a restore, or another tab's rebuild.
// docs/internals/decisions/0031-edits-after-a-rejection.md has the reasons.
import * as Y from "yjs";
import { valueIn } from "../base/maps.js";
import { SynclineError } from "../base/error.js";
import { clocksOf, isMark } from "../document/incarnation.js";
import { placesOf } from "../document/paths.js";
import {
  deleteUnits,
  deletionsFrom,
  idsOf,
  rangeOf,
  unitsIn,
  unitsInserted,
} from "../document/updates.js";
import type { Decoded, Deletions, Struct, Units } from "../document/updates.js";
import { viewOfDocument } from "../document/view_mark.js";
import { mergeContent } from "../writing/tentative/merge.js";
import { divide } from "../queue/batch.js";
import { deletionOf, otherIncarnation, queued } from "../queue/edit.js";
import type { Edit, Queued } from "../queue/edit.js";
import { movedMeanwhile } from "../rejected/overtaken.js";
import { DocumentPair, Made } from "./document_pair.js";
import type { Context } from "./document_pair.js";
import type { Crossing } from "./id_map.js";
import { repeatedInsertion } from "./lost_denials.js";
import { isOverruled } from "./overruled_edits.js";
import { Reapplier } from "./reapply.js";
import type { Reapplied } from "./reapply.js";
import { contestedIn, reportsOf } from "./report.js";
import type { Contested, Report } from "./report.js";
import { Savepoint } from "./savepoint.js";
import type { Origin, Outcome, Step } from "./steps.js";
import { successionOf } from "./succession.js";
import type { Succession } from "./succession.js";
import { UndoneEdits } from "./undone_edits.js";
import { keptAgainst } from "./unnoticed.js";
import { UnseenParts } from "./unseen_parts.js";

/** The hub's state, as the hub has sent it or the storage has kept it. */
export interface HubState extends Pick<Context, "url" | "rules"> {
  incarnation: string;
  updates: readonly Uint8Array[];
  /** It comes from the storage, so the hub may have more of the queue. */
  isStored?: boolean;
  /** The storage will keep it, so the result must have it as one update. */
  hasStorage?: boolean;
}

export interface Queue {
  /** They begin with those of the last trial. */
  items: readonly Queued[];
  /** The hub must answer the edits up to this number before there is a result. */
  awaited: number;
  /** The confirmed state on which the items were made. */
  base: Uint8Array[];
}

/** The edits of `steps` are to be sent. `items` replace those of the queue, unless they are the same array. */
export interface Trial {
  items: readonly Queued[];
  steps: Step[];
}

export interface Rebased {
  doc: Y.Doc;
  /** The hub's state, which `doc` has with the edits of `queue`. */
  state: Uint8Array[];
  queue: Queued[];
  rejected: Report[];
  contested: Contested;
  /** The ID in the new document of what had `id` in the old one. */
  translate(id: Y.ID): Y.ID;
  /** Null after a compaction, in another view, or for another object. */
  succession(): Succession | null;
  /** The old edits with a creation that was merged into its rival, a cancelled undo, or a rejected amount of a counter. */
  merged: Queued[];
  /** The compactions across which edits were reapplied. */
  crossings: Crossing[];
}

/** @shortKeys */
type Treatment =
  | { kind: "divide"; edits: Queued[] }
  /** `dropsParts`: it is rejected because it would drop parts that its author did not see. */
  | { kind: "pass over"; outcome: Outcome; dropsParts?: boolean }
  /** `repetition` is sent if the hub already has the edit, to learn whether it was denied. */
  | { kind: "reapply"; decoded: Decoded; repetition: Edit | null };

/** The edits of the first trial. A later one is as long as all that the hub has accepted in a row. */
const TRIAL_FIRST = 16;

/** The tab and incarnation of an edit. An undo cancels only their own removal, although another tab may have made the same. */
const authorOf = (item?: Queued): string =>
  `${item?.writer ?? ""} ${item?.unapplied?.incarnation ?? ""}`;

/** One new document, from the hub's state to the result. It changes none of its arguments. */
export class Rebase {
  /** The caller adds the hub's answers to a trial. */
  readonly outcomes: Map<Queued, Outcome>;
  /** The hub's state, and what was received since. */
  readonly updates: Uint8Array[];
  /** Those of `updates` that the document has, and the accepted edits of the trials, in the document's order. */
  private readonly confirmed: Uint8Array[] = [];
  private readonly doc: Y.Doc;
  private readonly context: Context;
  private readonly reappliers = new Map<string, Reapplier>();
  private readonly steps: Step[] = [];
  /** The items that have no step yet, last first. */
  private rest: Queued[] = [];
  /** The queue that `steps` and `rest` hold, with its length then. Null if it must be read again. */
  private known: { items: readonly Queued[]; length: number } | null = null;
  /** The items that `context.queue` covers. */
  private readonly covered = new Set<Queued>();
  /** The updates that were decoded before their step, which uses them up. */
  private readonly decoded = new Map<Queued, Decoded>();
  /** The last steps, whose edits the hub may still reject. */
  private trial: { step: Step; savepoint: Savepoint }[] = [];
  private trialMax = TRIAL_FIRST;
  private rewinds = 0;
  /** The edits of the trials since the last rejection. */
  private unbroken = 0;
  /** The number of the last edit that the hub may have denied in an earlier session. */
  private lastInDoubt = -1;
  /** How many of `updates` the document has. */
  private applied = 0;
  /** Each denial by the hub costs an attempt, so after the first one the client applies the rules itself. */
  private foresees = false;
  private readonly unseen: UnseenParts | undefined;
  /** By the authors whose edits include an undo. */
  private readonly undone = new Map<string, UndoneEdits>();

  constructor(
    readonly before: Y.Doc,
    private readonly hub: HubState,
    items: readonly Queued[],
    outcomes: ReadonlyMap<Queued, Outcome>,
    private readonly origin: Origin,
  ) {
    const { gc, gcFilter, guid, meta } = before;
    const doc = (this.doc = new Y.Doc({ gc, gcFilter, guid, meta }));
    this.updates = [...hub.updates];
    this.catchUp();
    this.outcomes = new Map(outcomes);
    const none = deletionsFrom([]);
    const queue = { written: none, values: none, deleted: none, tentative: none, arrived: [] };
    this.context = {
      doc,
      base: [],
      queue,
      made: new Made(),
      views: { before: viewOfDocument(before), now: viewOfDocument(doc) },
      rules: hub.rules,
      url: hub.url,
    };
    this.unseen =
      origin.former && items.length > 0 ? new UnseenParts(origin.former, items) : undefined;
    if (origin.initial)
      mergeContent(origin.initial.getMap("data"), doc.getMap("data"), {
        give: this.reapplier().docs.ids.give,
      });
    if (!origin.maps.has(""))
      for (const item of items) if (!otherIncarnation(item)) this.revise(item);
  }

  /** Whether the hub's units have the same IDs and content in both documents. */
  get keepsIds(): boolean {
    const {
      origin,
      context: { views },
    } = this;
    return !origin.maps.has("") && !origin.initial && views.before === views.now;
  }

  /** Whether the hub has yet to answer an edit of the trial. */
  get isWaiting(): boolean {
    return this.trial.some(({ step }) => step.edit && !this.outcomes.has(step.item));
  }

  /** Whether the new document is at the hub's `clocks`. */
  isAt(clocks: Map<number, number>): boolean {
    const { store } = this.doc;
    return [...clocks.keys(), ...store.clients.keys()].every(
      (client) => isMark(client) || Y.getState(store, client) === (clocks.get(client) ?? 0),
    );
  }

  /** Returns the result, or a trial if the hub must first answer some edits. Call it again when the hub has accepted those. */
  proceed({ items, awaited, base }: Queue): Rebased | Trial {
    this.context.base = base;
    this.catchUp();
    if (items !== this.known?.items || items.length !== this.known.length) this.read(items);
    // A trial needs the hub, and all edits in the old document.
    const mayAsk =
      this.lastInDoubt > awaited &&
      !this.hub.isStored &&
      this.origin.maps.size === 0 &&
      !items.some(({ unapplied }) => unapplied);
    return this.reapplyAwaited(mayAsk ? this.lastInDoubt : awaited) ?? this.finish();
  }

  /**
   * After a rejection: takes the trial back from its first edit that was not accepted, and adds the `missing`
   * rest of the hub's log. Returns false if that is not possible. The rebase is then of no further use.
   */
  rewind(missing: Uint8Array[]): boolean {
    const { trial, context } = this;
    const first = trial.findIndex(
      ({ step }) => step.edit && this.outcomes.get(step.item)?.kind !== "accepted",
    );
    const failed = trial.splice(first).reverse();
    if (first < 0 || !this.keepsIds || !failed.every(({ savepoint }) => savepoint.isReversible))
      return false;
    for (const { step, savepoint } of failed) {
      savepoint.takeBack();
      for (const ids of idsOf(step.item.update)) this.reapplier().docs.targets.forget(ids);
      this.rest.push(step.item);
    }
    this.steps.length -= failed.length;
    this.reapplier().docs.ids.forgetClients();
    context.made = new Made();
    // A rejection wastes the edits behind it, so a trial is at first as long as the mean distance between two.
    this.trialMax = Math.min(TRIAL_FIRST, Math.ceil((this.steps.length + 1) / ++this.rewinds));
    this.unbroken = 0;
    for (const update of missing) this.updates.push(update);
    this.catchUp();
    for (const { step } of failed) this.revise(step.item);
    this.reapplier().losses.reviseRemovals();
    return true;
  }

  private read(items: readonly Queued[]): void {
    const rest = items.slice(this.steps.length);
    this.cover(rest.filter((item) => !this.covered.has(item)));
    this.undone.clear();
    const hasUndo = !this.hub.isStored && rest.some(({ restored }) => restored);
    if (hasUndo) this.findUndone(rest);
    this.rest = rest.reverse();
    // Each of the hub's answers may change what an undo cancels.
    this.known = hasUndo ? null : { items, length: items.length };
  }

  private cover(items: Queued[]): void {
    if (items.length === 0) return;
    const { queue } = this.context;
    const decoded = items.map((item) => this.decode(item));
    const structs = decoded.flatMap((each) => each.structs);
    const union = (set: Deletions, more: Units[]): Deletions =>
      deletionsFrom([...unitsIn(set), ...more]);
    queue.written = union(queue.written, structs.map(rangeOf));
    queue.values = union(
      queue.values,
      structs
        .filter(
          (struct) => struct instanceof Y.Item && !(struct.content instanceof Y.ContentDeleted),
        )
        .map(rangeOf),
    );
    queue.deleted = union(
      queue.deleted,
      decoded.flatMap(({ ds }) => unitsIn(ds)),
    );
    queue.tentative = union(
      queue.tentative,
      items.flatMap(({ marks }) => marks),
    );
    queue.arrived = queue.arrived.concat(items.flatMap(({ arrived }) => arrived ?? []));
    items.forEach((item, at) => {
      this.covered.add(item);
      if (this.repetitionOf(item, decoded[at]!.structs)) this.lastInDoubt = item.number;
    });
  }

  private decode(item: Queued): Decoded {
    return valueIn(this.decoded, item, () => Y.decodeUpdate(item.update));
  }

  /** What a trial sends for `item` if the hub has it, and may have denied it. */
  private repetitionOf(item: Queued, structs: Struct[]): Edit | null {
    return this.keepsIds && !item.relayed && !this.outcomes.has(item)
      ? repeatedInsertion(structs, this.doc, this.reapplier().docs.ids)
      : null;
  }

  private findUndone(items: Queued[]): void {
    const open = items.filter((item) => {
      const outcome = this.outcomes.get(item);
      return outcome?.kind === "rejected" ? !outcome.partly : outcome?.kind !== "accepted";
    });
    for (const author of new Set(open.filter(({ restored }) => restored).map(authorOf))) {
      const edits = open.filter((item) => authorOf(item) === author);
      const { docs, merges } = this.reapplier(edits[0]);
      const undone = new UndoneEdits(edits, docs.before, docs.ids, docs.targets, this.context);
      merges.surviving = deletionsFrom([...unitsIn(merges.surviving), ...undone.surviving]);
      this.undone.set(author, undone);
    }
  }

  private reapplyAwaited(awaited: number): Trial | null {
    const { rest } = this;
    // After a trial, the hub's state would no longer show which removals it lacks.
    if (this.undone.size > 0 && rest.some((item) => this.isUndone(item))) return null;
    const reapplier = this.reapplier();
    const steps: Step[] = [];
    while (steps.length < this.trialMax && (rest.at(-1)?.number ?? Infinity) <= awaited) {
      const [savepoint, { notes }] = [new Savepoint(this.doc), reapplier];
      const step = savepoint.record(() => this.next({ isTrial: true }));
      savepoint.isReversible &&= reapplier.notes === notes;
      this.trial.push({ step, savepoint });
      if (step.edit) steps.push(step);
    }
    this.trialMax = Math.max(this.trialMax, (this.unbroken += steps.length));
    return steps.length > 0
      ? {
          items: this.known?.items ?? this.steps.map(({ item }) => item).concat(rest.reverse()),
          steps,
        }
      : null;
  }

  private finish(): Rebased {
    this.catchUp();
    const { doc, outcomes } = this;
    const state = this.hub.hasStorage ? [Y.encodeStateAsUpdate(doc)] : this.confirmed;
    const clocks = this.origin.maps.get("")?.clocks ?? clocksOf(doc);
    const queue = this.reapplyRest();
    const items = this.steps.map(({ item }) => item);
    const doubled = items.flatMap((item) =>
      unitsInserted(item.update).flatMap((units) => this.reapplier(item).docs.ids.doubled(units)),
    );
    if (doubled.length > 0) {
      doc.transact((transaction) => deleteUnits(transaction, doubled));
      queue.push(queued(deletionOf(doubled), items.at(-1)!.number));
    }
    const merged = items.filter(
      (item) =>
        outcomes.get(item)?.kind !== "taken" && this.reapplier(item).merges.mergedEdits.has(item),
    );
    const crossings = [...this.origin.maps].flatMap(([from, map]) => {
      const edits = items.filter(
        (item) => (otherIncarnation(item) ?? "") === from && !outcomes.has(item),
      );
      const clients = new Set(
        edits.flatMap(({ update }) => idsOf(update).map(({ client }) => client)),
      );
      return clients.size > 0 ? [map.crossingOf(clients)] : [];
    });
    const { steps, origin } = this;
    const { docs, losses, merges } = this.reapplier();
    const finished = {
      docs,
      losses,
      merges,
      origin,
      steps,
      outcomes,
      clocks,
      isUndone: (item: Queued) => this.isUndone(item),
      undone: [...this.undone.values()],
    };
    return {
      doc,
      state,
      queue,
      rejected: reportsOf(finished),
      contested: contestedIn(finished, this.updates),
      translate: docs.shownAt,
      succession: () =>
        this.keepsIds ? successionOf(finished, this.undone.get(authorOf())?.cancelled ?? []) : null,
      merged,
      crossings,
    };
  }

  /** Whether an undo has cancelled a part of `item`. */
  private isUndone(item: Queued): boolean {
    return this.undone.get(authorOf(item))?.changes(item) ?? false;
  }

  /** Whether the `outcome` of `item` no longer holds. */
  private isOutdated(outcome: Outcome, item: Queued): boolean {
    if (outcome.kind === "taken") {
      const isElsewhere = outcome.into && outcome.into !== this.hub.incarnation;
      // The other tab may have cancelled an undo while its removal was on the way from this one.
      return !!(isElsewhere || (item.restored && item.wasSent));
    }
    // A hub that was restored from a backup may have lost what it accepted.
    return (
      (outcome.kind === "accepted" || outcome.partly) &&
      idsOf((outcome.sent?.edit ?? item).update).some(
        ({ client, to }) => to > Y.getState(this.doc.store, client),
      )
    );
  }

  /** Corrects the outcome of `item` by what the hub's state shows. */
  private revise(item: Queued): void {
    const { doc, outcomes } = this;
    const outcome = outcomes.get(item);
    if (outcome && this.isOutdated(outcome, item)) outcomes.delete(item);
    if (
      outcomes.has(item) ||
      item.restores ||
      item.setbacks > 0 ||
      !keptAgainst(this.decode(item).structs, doc).some(({ parentSub }) => parentSub !== null)
    )
      return;
    outcomes.set(item, {
      kind: "rejected",
      error: new SynclineError(
        403,
        "refused_before",
        "the hub rejected this edit on an earlier connection",
      ),
      paths: [],
      partly: true,
    });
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
      const step = this.next({ isTrial: false });
      const { item } = step;
      const { number, setbacks, fixed, writer } = item;
      const incarnation = otherIncarnation(item);
      const isInDoubt: boolean =
        hasProvisional || (step.gaveWay === true && [...writers].some((each) => each !== writer));
      // No later rebuild knows how the IDs of `initial` were paired.
      if (
        isInDoubt &&
        step.edit?.update !== item.update &&
        !this.outcomes.has(item) &&
        !item.relayed &&
        !origin.initial
      ) {
        const { merges, absent } = this.reapplier(item);
        const past = steps
          .slice(passed.get(incarnation), -1)
          .filter(
            (each) =>
              otherIncarnation(each.item) === incarnation &&
              (each.gaveWay ||
                merges.mergedEdits.has(each.item) ||
                absent.unmadeEdits.has(each.item)),
          );
        const original = {
          ...item,
          madeIn: step.edit?.madeIn ?? item.madeIn,
          incarnation: origin.maps.get(incarnation ?? "")?.from,
          past: past.map((each) => each.item),
        };
        Object.assign(step, { edit: { ...(step.edit ?? deletionOf([])), original }, lost: [] });
        passed.set(incarnation, steps.length);
        hasProvisional = true;
      }
      if (!step.edit) continue;
      // A later edit may delete the places.
      queue.push(
        Object.assign(queued(step.edit, number), {
          places: placesOf(step.edit.update, this.doc, item.places),
          setbacks,
          fixed,
          writer,
          rebased: true,
        }),
      );
      if (!item.relayed) writers.add(writer);
    }
    return queue;
  }

  /** Makes the step for the next edit. */
  private next({ isTrial }: { isTrial: boolean }): Step {
    const item = this.rest.pop()!;
    const reapplier = this.reapplier(item);
    const outcome = this.outcomes.get(item);
    if (!item.members && this.isUndone(item)) {
      const rest = this.undone.get(authorOf(item))!.leaveOut(item);
      reapplier.merges.mergedEdits.add(item);
      // If the hub denies the rest of this edit, its report must precede those of the later edits.
      if (!outcome) this.foresees = false;
      if (!outcome) return this.add({ ...reapplier.reapply(rest), gaveWay: false, item });
    }
    const treatment: Treatment = outcome
      ? { kind: "pass over", outcome }
      : this.treatmentOf(item, isTrial);
    this.decoded.delete(item);
    switch (treatment.kind) {
      case "divide":
        this.known = null;
        for (const units of treatment.edits[0]!.arrived!) this.context.queue.arrived.push(units);
        for (const edit of treatment.edits.reverse()) this.rest.push(edit);
        return this.next({ isTrial });
      case "pass over":
        if (treatment.dropsParts) this.unseen!.noteRejected(item);
        this.outcomes.set(item, treatment.outcome);
        return this.add({ item, ...passOver(item, treatment.outcome, reapplier) });
      case "reapply": {
        const result = reapplier.reapply(item, treatment.decoded);
        result.edit ??= treatment.repetition;
        return this.add({ item, ...result });
      }
    }
  }

  /** Decides about an edit that has no outcome yet. */
  private treatmentOf(item: Queued, isTrial: boolean): Treatment {
    const { docs, checks } = this.reapplier(item);
    const decoded = this.decode(item);
    const repetition = isTrial ? this.repetitionOf(item, decoded.structs) : null;
    const dropsParts =
      !item.relayed &&
      !otherIncarnation(item) &&
      !!this.unseen?.areDroppedBy(item, this.doc, (old) => docs.ids.find(old));
    const isOutdated = dropsParts || checks.hasOutdatedMove(item);
    const rejection = isOutdated
      ? { error: this.whyOutdated(), paths: [] }
      : (this.whyOverruled(item, decoded) ??
        (this.foresees && !item.members && checks.foresee(item)));
    // A turn holds several edits, and one that fails must not take the others along.
    const mayFail = (): boolean =>
      !!repetition ||
      (!!rejection && !(isOutdated && item.unapplied)) ||
      (!!item.wholes?.length && checks.lacksPlace(item, decoded));
    const edits = (item.members || mayFail()) && divide(item, this.before);
    if (edits) return { kind: "divide", edits };
    if (!rejection) return { kind: "reapply", decoded, repetition };
    return {
      kind: "pass over",
      outcome: { kind: "rejected", ...rejection, partly: false },
      dropsParts,
    };
  }

  /** In another view, the parts that the mover lacked may have been hidden. */
  private whyOutdated(): SynclineError {
    const { views, url } = this.context;
    if (views.before === views.now) return movedMeanwhile("a move was", url);
    return new SynclineError(
      403,
      "hidden",
      `an edit was undone because the value that it moves or replaces in ${url} has parts that its author did not see`,
    );
  }

  private whyOverruled(
    item: Queued,
    decoded: Decoded,
  ): { error: SynclineError; paths: string[] } | null {
    const reapplier = this.reapplier(item);
    if (!reapplier.docs.ids.crossesRestore || !isOverruled(item, decoded, reapplier)) return null;
    const message = `an edit was undone because a restore of ${this.context.url} has changed the same value`;
    return { error: new SynclineError(409, "compacted", message), paths: [] };
  }

  private add(step: Step): Step {
    const outcome = this.outcomes.get(step.item);
    this.foresees ||= outcome?.kind === "rejected" && outcome.error.reason === "denied";
    this.steps.push(step);
    return step;
  }

  /** The reapplier for the incarnation of an edit. Without one, that of the old document. */
  private reapplier(item?: Queued): Reapplier {
    const incarnation = item?.unapplied?.incarnation ?? "";
    const { reappliers } = this;
    if (!reappliers.has(incarnation)) {
      const before = incarnation ? new Y.Doc() : this.before;
      const map = this.origin.maps.get(incarnation) ?? null;
      reappliers.set(incarnation, new Reapplier(new DocumentPair(before, map, this.context)));
    }
    return reappliers.get(incarnation)!;
  }

  /** Makes the trial final, and applies the updates that have arrived since. */
  private catchUp(): void {
    for (const { step, savepoint } of this.trial.splice(0)) {
      savepoint.release();
      if (step.edit) this.confirmed.push(step.edit.update);
    }
    const updates = this.updates.slice(this.applied, (this.applied = this.updates.length));
    for (const update of updates) this.confirmed.push(update);
    if (updates.length > 0)
      this.doc.transact(() => updates.forEach((update) => Y.applyUpdate(this.doc, update)));
  }
}

/** Leaves an edit with a known outcome out of the new queue. */
function passOver(item: Queued, outcome: Outcome, reapplier: Reapplier): Reapplied {
  if (outcome.kind !== "rejected") {
    reapplier.skip(item);
    return { edit: null, lost: outcome.sent?.lost ?? [] };
  }
  const { code, reason } = outcome.error;
  // Some values of an edit that was denied whole may be allowed. Those beside an outdated move are not at fault either.
  const invalid = outcome.partly || (code !== 403 && reason !== "moved_meanwhile");
  return reapplier.undo(item, { invalid, isRepeated: reason === "refused_before" });
}
