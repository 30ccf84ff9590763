// Reapplies the queued edits of an old document to the hub's state. Every recovery does so here: after a
// rejection, a rival, a compaction, a changed view, a restore, or another tab's rebuild.
// docs/internals/decisions/0031-edits-after-a-rejection.md has the reasons.
import * as Y from "yjs";
import { SynclineError } from "../base/error.js";
import { clocksOf, isMark } from "../document/incarnation.js";
import { placesOf } from "../document/paths.js";
import {
  deleteUnits,
  deletionsFrom,
  idsOf,
  inside,
  outside,
  rangeOf,
  unitsIn,
} from "../document/updates.js";
import type { Decoded, Deletions, Struct, Units } from "../document/updates.js";
import { viewOfDocument } from "../document/view_mark.js";
import { divide } from "../queue/batch.js";
import { deletionOf, otherIncarnation, queued } from "../queue/edit.js";
import type { Edit, Queued } from "../queue/edit.js";
import { hasReached, isAmong, movedMeanwhile, overtakenUnits } from "../rejected/overtaken.js";
import { OvertakenMoves } from "../rejected/overtaken_moves.js";
import { removedElements } from "../rejected/overtaken_removals.js";
import type { Write } from "../rejected/writes.js";
import { mergeContent } from "../writing/tentative/merge.js";
import type { Crossing, IdMap } from "./id_map.js";
import { repeatedInsertion } from "./lost_denials.js";
import { Made, Reapplier } from "./reapply.js";
import type { Context, Reapplied } from "./reapply.js";
import { Savepoint } from "./savepoint.js";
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

/** What a rebase has done with one edit. */
export interface Step extends Reapplied {
  item: Queued;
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
      queue,
      made: new Made(),
      views: { before: viewOfDocument(before), now: viewOfDocument(doc) },
      rules: hub.rules,
      url: hub.url,
    };
    this.unseen =
      origin.former && items.length > 0 ? new UnseenParts(origin.former, items) : undefined;
    if (origin.initial)
      mergeContent(origin.initial.getMap("data"), doc.getMap("data"), this.reapplier().ids.give);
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
    this.catchUp();
    if (items !== this.known?.items || items.length !== this.known.length) this.read(items);
    // A trial needs the hub, and all edits in the old document.
    const mayAsk =
      this.lastInDoubt > awaited &&
      !this.hub.isStored &&
      this.origin.maps.size === 0 &&
      !items.some(({ unapplied }) => unapplied);
    return this.reapplyAwaited(mayAsk ? this.lastInDoubt : awaited) ?? this.finish(base);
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
      for (const ids of idsOf(step.item.update)) this.reapplier().targets.forget(ids);
      this.rest.push(step.item);
    }
    this.steps.length -= failed.length;
    this.reapplier().ids.forgetClients();
    context.made = new Made();
    // A rejection wastes the edits behind it, so a trial is at first as long as the mean distance between two.
    this.trialMax = Math.min(TRIAL_FIRST, Math.ceil((this.steps.length + 1) / ++this.rewinds));
    this.unbroken = 0;
    for (const update of missing) this.updates.push(update);
    this.catchUp();
    for (const { step } of failed) this.revise(step.item);
    this.reapplier().reviseRemovals();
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
    return this.decoded.get(item) ?? this.decoded.set(item, Y.decodeUpdate(item.update)).get(item)!;
  }

  /** What a trial sends for `item` if the hub has it, and may have denied it. */
  private repetitionOf(item: Queued, structs: Struct[]): Edit | null {
    return this.keepsIds && !item.relayed && !this.outcomes.has(item)
      ? repeatedInsertion(structs, this.doc, this.reapplier().ids)
      : null;
  }

  private findUndone(items: Queued[]): void {
    const open = items.filter((item) => {
      const outcome = this.outcomes.get(item);
      return outcome?.kind === "rejected" ? !outcome.partly : outcome?.kind !== "accepted";
    });
    for (const author of new Set(open.filter(({ restored }) => restored).map(authorOf))) {
      const edits = open.filter((item) => authorOf(item) === author);
      const reapplier = this.reapplier(edits[0]);
      const undone = new UndoneEdits(
        edits,
        reapplier.before,
        reapplier.ids,
        reapplier.targets,
        this.context,
      );
      reapplier.surviving = deletionsFrom([...unitsIn(reapplier.surviving), ...undone.surviving]);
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

  private finish(base: Uint8Array[]): Rebased {
    this.catchUp();
    const { doc, outcomes } = this;
    const state = this.hub.hasStorage ? [Y.encodeStateAsUpdate(doc)] : this.confirmed;
    const clocks = this.origin.maps.get("")?.clocks ?? clocksOf(doc);
    const queue = this.reapplyRest();
    const items = this.steps.map(({ item }) => item);
    const doubled = items.flatMap((item) =>
      idsOf(item.update).flatMap(({ client, from, to }) =>
        this.reapplier(item).ids.doubled({ client, clock: from, len: to - from }),
      ),
    );
    if (doubled.length > 0) {
      doc.transact((transaction) => deleteUnits(transaction, doubled));
      queue.push(queued(deletionOf(doubled), items.at(-1)!.number));
    }
    const merged = items.filter(
      (item) => outcomes.get(item)?.kind !== "taken" && this.reapplier(item).mergedEdits.has(item),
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
    return {
      doc,
      state,
      queue,
      rejected: this.rejected(clocks, base),
      contested: this.contested(clocks),
      translate: this.reapplier().shownAt,
      succession: () => this.succession(),
      merged,
      crossings,
    };
  }

  private succession(): Succession | null {
    const { before, doc } = this;
    if (!this.keepsIds) return null;
    const { ids } = this.reapplier();
    const isWhollyRejected = ({ item, invalid }: Step): boolean => {
      const outcome = this.outcomes.get(item);
      return (
        invalid !== undefined &&
        !otherIncarnation(item) &&
        !(outcome?.kind === "rejected" && outcome.partly)
      );
    };
    const edits = this.steps
      .filter(isWhollyRejected)
      .map(({ item }) => Y.decodeUpdate(item.update));
    // A GC struct is an edit's own value if the edit deletes it, and otherwise fills a gap.
    const rejected = deletionsFrom(
      edits.flatMap(({ structs, ds }) =>
        structs.flatMap((struct) =>
          struct instanceof Y.Item ? [rangeOf(struct)] : inside([rangeOf(struct)], ds),
        ),
      ),
    );
    return {
      before,
      doc,
      runsIn: (old) =>
        [
          ...ids.runsIn(old),
          ...outside(ids.absent(old), rejected).flatMap((units) => ids.collected(units)),
        ].sort((a, b) => a.clock - b.clock),
      undeleted: deletionsFrom(edits.flatMap(({ ds }) => unitsIn(ds))),
      yielded: deletionsFrom(
        outside(ids.allYielded, deletionsFrom(this.undone.get(authorOf())?.cancelled ?? [])),
      ),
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
    const wasStored =
      outcome?.kind === "accepted" || (outcome?.kind === "rejected" && outcome.partly);
    if (
      wasStored &&
      idsOf((outcome.sent?.edit ?? item).update).some(
        ({ client, to }) => to > Y.getState(doc.store, client),
      )
    )
      outcomes.delete(item);
    if (outcome?.kind === "taken" && outcome.into && outcome.into !== this.hub.incarnation)
      outcomes.delete(item);
    // The other tab may have cancelled an undo while its removal was on the way from this one.
    if (outcome?.kind === "taken" && item.restored && item.wasSent) outcomes.delete(item);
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
        const { mergedEdits, unmadeEdits } = this.reapplier(item);
        const past = steps
          .slice(passed.get(incarnation), -1)
          .filter(
            (each) =>
              otherIncarnation(each.item) === incarnation &&
              (each.gaveWay || mergedEdits.has(each.item) || unmadeEdits.has(each.item)),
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

  /** Makes the step for the next edit. A batch is first divided, and so is a turn if one of its edits cannot be made. */
  private next({ isTrial }: { isTrial: boolean }): Step {
    const { outcomes } = this;
    const item = this.rest.pop()!;
    const reapplier = this.reapplier(item);
    if (!item.members && this.isUndone(item)) {
      const rest = this.undone.get(authorOf(item))!.leaveOut(item);
      reapplier.mergedEdits.add(item);
      if (!outcomes.has(item))
        return this.add({ ...reapplier.reapply(rest), gaveWay: false, item });
    }
    const decoded = outcomes.has(item) ? undefined : this.decode(item);
    this.decoded.delete(item);
    const repetition = decoded && isTrial ? this.repetitionOf(item, decoded.structs) : null;
    if (decoded) {
      const dropsParts =
        !item.relayed &&
        !otherIncarnation(item) &&
        this.unseen?.areDroppedBy(item, this.doc, (old) => reapplier.ids.find(old));
      const isOutdated = dropsParts || reapplier.hasOutdatedMove(item);
      const rejection = isOutdated
        ? { error: this.whyOutdated(), paths: [] }
        : this.foresees && !item.members && reapplier.foresee(item);
      const edits =
        (item.members ||
          repetition ||
          (rejection && !(isOutdated && item.unapplied)) ||
          (item.wholes?.length && reapplier.lacksPlace(item, decoded))) &&
        divide(item, this.before);
      if (edits) {
        this.known = null;
        for (const units of edits[0]!.arrived!) this.context.queue.arrived.push(units);
        for (const edit of edits.reverse()) this.rest.push(edit);
        return this.next({ isTrial });
      }
      if (dropsParts) this.unseen!.noteRejected(item);
      if (rejection) outcomes.set(item, { kind: "rejected", ...rejection, partly: false });
    }
    const outcome = outcomes.get(item);
    const add = (result: Reapplied): Step => this.add({ item, ...result });
    if (!outcome) {
      const result = reapplier.reapply(item, decoded);
      result.edit ??= repetition;
      return add(result);
    }
    if (outcome.kind === "rejected") {
      const { code, reason } = outcome.error;
      // Some values of an edit that was denied whole may be allowed. Those beside an outdated move are not at fault either.
      const invalid = outcome.partly || (code !== 403 && reason !== "moved_meanwhile");
      return add(reapplier.undo(item, { invalid, isRepeated: reason === "refused_before" }));
    }
    reapplier.skip(item);
    return add({ edit: null, lost: outcome.sent?.lost ?? [] });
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

  private add(step: Step): Step {
    const outcome = this.outcomes.get(step.item);
    this.foresees ||= outcome?.kind === "rejected" && outcome.error.reason === "denied";
    this.steps.push(step);
    return step;
  }

  /** The edits of one batch or turn that the same rule denies are one rejected edit. So are all writes that have lost their place. */
  private rejected(clocks: Map<number, number>, base: Uint8Array[]): Rebased["rejected"] {
    const moves = this.overtakenMoves();
    const inCopies = new Set(this.standing().filter((item) => moves.writesOnlyInCopies(item)));
    const aroundMoves = moves.isEmpty
      ? []
      : [moves.writesInSources(this.unsent(clocks), base), moves.writesInCopies([...inCopies])];
    const groups: { error: SynclineError; steps: Step[]; paths: Set<string> }[] = [];
    const [unplaced, unrestored]: [Step[], Step[]] = [[], []];
    for (const step of this.steps) {
      const outcome = this.outcomes.get(step.item);
      if (outcome?.kind === "rejected") {
        const [{ error, paths }, last] = [outcome, groups.at(-1)];
        if (
          last?.steps[0]!.item.number !== step.item.number ||
          error.rule === "" ||
          last.error.rule !== error.rule
        )
          groups.push({ error, steps: [], paths: new Set() });
        groups.at(-1)!.steps.push(step);
        for (const path of paths) groups.at(-1)!.paths.add(path);
      } else if (step.lost.length > 0 && !inCopies.has(step.item))
        (step.item.restores ? unrestored : unplaced).push(step);
    }
    const whyUnrestored = new SynclineError(
      409,
      "depends_on_refused",
      "content was undone because the hub had lost it and cannot take it back",
    );
    const overtaken = this.origin.initial ? [] : this.reapplier().overtaken(this.standing());
    const units = deletionsFrom(overtakenUnits(overtaken));
    const lostIn = (steps: Step[]): Write[] => steps.flatMap(({ lost }) => lost);
    const placeless = lostIn(unplaced).filter((write) => !isAmong(write, units));
    // A place that a compaction has dropped has a reason of its own.
    const isCompacted = this.origin.maps.has("") && placeless.length < lostIn(unplaced).length;
    const losses = [
      {
        error: this.origin.whyLost,
        paths: [],
        writes: isCompacted ? [...overtaken, ...placeless] : placeless,
      },
      { error: whyUnrestored, paths: [], writes: lostIn(unrestored) },
      ...[isCompacted ? [] : overtaken, ...aroundMoves].map((writes) => ({
        error: movedMeanwhile("writes were", this.hub.url),
        paths: [],
        writes,
      })),
    ];
    return [
      ...groups.map(({ error, steps, paths }) => ({
        error,
        paths: [...paths],
        writes: lostIn(steps),
      })),
      ...losses.filter(({ writes }) => writes.length > 0),
    ];
  }

  /** The edits of the old document that were not rejected, undone or taken by another tab. */
  private standing(): Queued[] {
    return this.steps
      .map(({ item }) => item)
      .filter(
        (item) =>
          !item.unapplied &&
          !this.isUndone(item) &&
          (this.outcomes.get(item)?.kind ?? "accepted") === "accepted",
      );
  }

  /** Those of them that the hub, now at `clocks`, lacked before this rebuild. */
  private unsent(clocks: Map<number, number>): Queued[] {
    return this.standing().filter((item) => this.outcomes.has(item) || !hasReached(item, clocks));
  }

  private overtakenMoves(): OvertakenMoves {
    const { views, queue } = this.context;
    const items =
      this.origin.initial || views.before !== views.now
        ? []
        : this.steps.map(({ item }) => item).filter(({ unapplied }) => !unapplied);
    const isOutdated = (item: Queued): boolean => {
      const outcome = this.outcomes.get(item);
      return outcome?.kind === "rejected" && outcome.error.reason === "moved_meanwhile";
    };
    const isGone = (id: Y.ID): boolean =>
      !Y.isDeleted(queue.written, id) && this.reapplier().targets.item(id)?.deleted !== false;
    return new OvertakenMoves(this.before, items, new Set(items.filter(isOutdated)), isGone);
  }

  private contested(clocks: Map<number, number>): Rebased["contested"] {
    const { ids } = this.reapplier();
    const standing = this.origin.initial ? [] : this.standing();
    if (removedElements(standing, this.before).length === 0) return { unsent: [], elements: [] };
    const deleted = Y.mergeDeleteSets(this.updates.map((update) => Y.decodeUpdate(update).ds));
    const unsent = this.unsent(clocks);
    const elements = removedElements(unsent, this.before).flatMap(({ client, clock, len }) =>
      Array.from({ length: len }, (_, at) => ({ client, clock: clock + at, len: 1 })),
    );
    return {
      unsent,
      elements: elements.filter((id) =>
        ids.find(id) ? Y.isDeleted(deleted, ids.find(id)!) : ids.isDropped(id),
      ),
    };
  }

  /** The reapplier for the incarnation of an edit. Without one, that of the old document. */
  private reapplier(item?: Queued): Reapplier {
    const incarnation = item?.unapplied?.incarnation ?? "";
    const { reappliers } = this;
    if (!reappliers.has(incarnation))
      reappliers.set(
        incarnation,
        new Reapplier(
          incarnation ? new Y.Doc() : this.before,
          this.origin.maps.get(incarnation) ?? null,
          this.context,
        ),
      );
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
