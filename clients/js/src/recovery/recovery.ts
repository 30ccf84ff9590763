// Collects the causes of a rebuild, passes them to a `Rebase`, and applies its result to the queue.
//
// Until the rebuild ends, the program keeps its document and the queue keeps the edits as they were
// made. An attempt starts from the hub's state and sends the awaited edits. A further rejection pauses it.
import * as Y from "yjs";
import { SynclineError } from "../base/error.js";
import type { MessageOf, Position } from "../protocol/codec.js";
import type { Cause } from "../document/changes.js";
import type { Creation } from "../document/creation.js";
import { baseOf, unmarked } from "../document/incarnation.js";
import { documentOf, standsOn } from "../document/updates.js";
import { viewOf, viewOfDocument } from "../document/view_mark.js";
import { endsWithDocument, incarnationOf, otherIncarnation } from "../queue/edit.js";
import type { Edit, Queued } from "../queue/edit.js";
import type { Outbox } from "../queue/outbox.js";
import { beyond, clocksAfter, hasMore } from "../queue/queue.js";
import type { Notices } from "../rejected/notices.js";
import { ContestedRemovals } from "../rejected/overtaken_removals.js";
import type { History } from "../rejected/resume/timeline.js";
import { writesOfAll } from "../rejected/writes.js";
import type { Write } from "../rejected/writes.js";
import { Compactions } from "./compaction.js";
import type { Compaction } from "./compaction.js";
import { ConfirmedState } from "./confirmed.js";
import type { IdMap } from "./id_map.js";
import { Rebase } from "./rebase.js";
import type { HubState, Rebased, Trial } from "./rebase.js";
import type { Origin, Outcome, Step } from "./steps.js";

/**
 * What a replica knows about its document and the hub's object, besides the hub's message.
 * @shortKeys
 */
export interface Copy {
  doc: Y.Doc;
  /** Set if the document began as an object that the hub's is not. */
  creation: Creation | null;
  /** Leads from the document to the hub's state. */
  compaction: Compaction | null;
  mayWrite: boolean;
  bytesMax: number;
  hasStorage: boolean;
  /** The program persists the document itself, and this session has not subscribed before. */
  isNew: boolean;
}

/** The hub's state as the storage last saw it. */
export interface StoredState {
  incarnation: string;
  view: string;
  confirmed(): Uint8Array[];
}

/** @shortKeys */
export interface RebuildOptions {
  wait: boolean;
  isRejection?: boolean;
}

/** @shortKeys */
type Stage =
  /** The rebuild waits for the hub's state. */
  | { phase: "due" }
  /** The hub is answering the edits of a trial. */
  | { phase: "attempting"; rebase: Rebase }
  /** The hub has rejected one of them. The next subscription may continue the attempt. */
  | { phase: "paused"; rebase: Rebase };

/** What is known from the first cause of a rebuild to its end, through all attempts. */
class Rebuild {
  stage: Stage = { phase: "due" };
  /** The rebuild waits until the hub has answered the edits up to this number. */
  awaited = -1;
  /** The confirmed state before the view changed. */
  former: Uint8Array[] | null = null;
  /** The confirmed state of the old document. */
  earlier: Uint8Array[] | null = null;
  outcomes = new Map<Queued, Outcome>();
  /** The step that was last sent for each edit. */
  readonly sent = new Map<Queued, Step>();

  constructor(public cause: Cause) {}
}

const conflict = (reason: string, message: string): SynclineError =>
  new SynclineError(409, reason, message);

export class Recovery {
  /** The program writes without seeing some stored edits. This may begin while no rebuild is due. */
  hidesEdits = false;

  readonly compactions = new Compactions();

  /** Null while idle. */
  private rebuild: Rebuild | null = null;
  private readonly confirmed = new ConfirmedState();

  /** `post` sends an edit for a queued one. It returns false if it could not. */
  constructor(
    private readonly outbox: Outbox,
    private readonly rules: HubState["rules"],
    private readonly notices: Notices,
    private readonly post: (item: Queued, edit: Edit) => boolean,
  ) {}

  /** Whether a rebuild is due or under way. */
  get active(): boolean {
    return this.rebuild !== null;
  }

  private get attempt(): Rebase | null {
    return this.rebaseIn("attempting");
  }

  private rebaseIn(phase: "attempting" | "paused"): Rebase | null {
    const stage = this.rebuild?.stage;
    return stage?.phase === phase ? stage.rebase : null;
  }

  /** Returns the rebuild. If there is none, one becomes due for `cause`. */
  private ensureRebuild(cause: Cause = "refused"): Rebuild {
    return (this.rebuild ??= new Rebuild(cause));
  }

  // ---- The confirmed state ----

  /** What the hub is known to have. A rebuild starts from it. */
  get base(): Pick<ConfirmedState, "updates" | "isComplete" | "position"> {
    return this.confirmed;
  }

  created(state: Uint8Array, position: Position): void {
    this.confirmed.reset([state], position);
  }

  /** Notes an update that the hub has. */
  confirm(update: Uint8Array): void {
    this.confirmed.add(update);
  }

  /** Notes that every update up to `position` is confirmed. `doc` has those and the queue. */
  reached(position: Position, doc: Y.Doc): void {
    this.confirmed.advance(position, doc, this.outbox);
  }

  /** Makes the next rebuild download the hub's state, which may lack a part of the confirmed one. */
  distrust(): void {
    this.confirmed.drop();
  }

  /** Notes the answer to a subscription. If the document `applies` its updates, that confirms them. Otherwise a rebuild is due. */
  subscribed({ missing, complete, position }: MessageOf<"subscribed">, applies: boolean): void {
    const updates = missing.map(({ update }) => update);
    if (!complete) this.confirmed.noteDifference(updates);
    if (!applies) this.keepBase();
    this.confirmed.extend(applies ? [] : updates.map(unmarked), position);
  }

  disconnected(position: Position | null): void {
    this.dropPaused();
    this.confirmed.disconnected(position);
  }

  // ---- Rebuilding ----

  /** Asks for the ID maps that lead the document and the queue to `to`. Returns whether any is missing. */
  wantIdMaps(from: string, to: string): boolean {
    // A paused attempt has its maps, and its queue has gained only edits of the document.
    if (from === to && this.rebaseIn("paused")) return false;
    const ofEdits = this.outbox.items
      .filter(incarnationOf)
      .flatMap((item) => [otherIncarnation(item) ?? to, incarnationOf(item) ?? to]);
    const missing = [from, ...ofEdits].filter(
      (each) => each !== to && baseOf(each) === baseOf(to) && !this.compactions.get(each, to),
    );
    for (const each of missing) this.compactions.want(each);
    return missing.length > 0;
  }

  /**
   * Makes a rebuild due, and ends the current attempt. With `wait`, the document is replaced only when
   * the hub has answered what is queued now, so that several rejections cost the program one rebuild.
   * `isRejection`: nothing else has happened, so the next subscription may continue the attempt.
   */
  begin({ wait, isRejection }: RebuildOptions): void {
    const rebuild = this.ensureRebuild();
    if (wait && rebuild.awaited < 0) rebuild.awaited = this.outbox.last;
    const { stage } = rebuild;
    rebuild.stage =
      isRejection && "rebase" in stage
        ? { phase: "paused", rebase: stage.rebase }
        : { phase: "due" };
  }

  /** Makes the next attempt start from the hub's state, since the hub may have lost edits or the queue may have changed. */
  dropPaused(): void {
    if (this.rebaseIn("paused")) this.begin({ wait: false });
  }

  /** Call it before the confirmed state gets updates that the program's document will not get. */
  private keepBase(): void {
    this.ensureRebuild().earlier ??= this.confirmed.updates;
  }

  /** What led to the program's document. */
  readonly history = (): History => {
    const { cause, former, earlier } = this.rebuild ?? {};
    const { attempt } = this;
    const hub = attempt && cause !== "recreated" && cause !== "compacted" ? attempt.updates : [];
    return {
      confirmed: [...(former ?? earlier ?? this.confirmed.updates), ...hub],
      queue: this.outbox.items.filter((item) => !otherIncarnation(item)),
    };
  };

  outcomeOf(item: Queued): Outcome | undefined {
    return this.rebuild?.outcomes.get(item);
  }

  /** Notes what has become of an edit. Only a rebuild acts on that, so one is due. */
  settle(item: Queued, outcome: Outcome): void {
    const { outcomes, sent } = this.ensureRebuild();
    outcomes.set(item, { sent: sent.get(item), ...outcome });
  }

  /** Removes edits from the queue. Returns the writes of those that neither the hub nor another tab has taken. */
  abandon(doc: Y.Doc, matches: (item: Queued) => boolean = () => true): Write[] {
    this.dropPaused();
    const open = this.outbox
      .take(matches)
      .filter((item) => (this.outcomeOf(item)?.kind ?? "rejected") === "rejected");
    return writesOfAll(
      open.map((item) => item.original ?? item),
      doc,
    );
  }

  /** Ends the current attempt, because its channel is gone. */
  interrupt(): void {
    if (this.attempt) this.begin({ wait: false });
  }

  /** Begins the rebuild for another part of the object. */
  viewChanged(): void {
    this.ensureRebuild("view_changed").former ??= this.confirmed.updates;
    this.confirmed.drop();
    // The new document may lack the places of the queued edits, so they are sent first.
    this.begin({ wait: true });
  }

  /** Notes another client's update, which arrives during the rebuild. */
  received(update: Uint8Array): void {
    this.attempt?.updates.push(update);
  }

  /** Starts an attempt on the hub's state. Returns null if the confirmed state does not lead to that, so it must be downloaded. */
  start(copy: Copy, message: MessageOf<"subscribed">): Rebased | Trial | null {
    const { confirmed } = this;
    const rebuild = this.ensureRebuild();
    const paused = this.rebaseIn("paused");
    const { position, complete } = message;
    const [missing, clocks] = [
      message.missing.map(({ update }) => unmarked(update)),
      Y.decodeStateVector(message.state_vector),
    ];
    this.dropPaused();
    if (complete && !copy.compaction && paused?.rewind(missing) && paused.isAt(clocks)) {
      confirmed.extend(missing, position);
      rebuild.stage = { phase: "attempting", rebase: paused };
      return this.resume();
    }
    this.keepBase();
    const origin = this.originOf(copy, message);
    const view = viewOfDocument(copy.doc);
    if (view !== "" && view !== viewOf(clocks) && !origin.initial)
      origin.former = rebuild.former ??= confirmed.updates;
    if (complete) confirmed.extend(missing, position);
    else confirmed.reset(missing, position);
    const hub = {
      incarnation: position.incarnation,
      updates: confirmed.updates,
      hasStorage: copy.hasStorage,
    };
    rebuild.stage = { phase: "due" };
    const result =
      complete && confirmed.hasLostDeletions()
        ? null
        : this.attemptOn(copy.doc, hub, viewOf(clocks), origin, complete ? clocks : undefined);
    // The next attempt may get another view, which cannot continue this one.
    if (!result || viewOf(clocks) !== view) confirmed.drop();
    return result;
  }

  /** Rebases `doc`, which is of `incarnation`, on the stored state. Returns null if only the hub can place one of the edits. */
  rebaseOffline(doc: Y.Doc, incarnation: string, stored: StoredState): Rebased | null {
    const compactions = this.compactions.inStorage();
    const clocks = clocksAfter(this.outbox.items, Y.encodeStateVector(doc));
    const needsHub = this.outbox.items.some((item) => {
      if (this.outcomeOf(item)) return false;
      const from = incarnationOf(item);
      if (from)
        return (
          (!incarnation || baseOf(from) === baseOf(incarnation)) &&
          !compactions.get(from, incarnation)
        );
      // A tab with another view may have received more than the stored state has.
      return item.unapplied?.inOtherView && !standsOn(item.update, clocks);
    });
    this.hidesEdits =
      needsHub || stored.incarnation !== incarnation || stored.view !== viewOfDocument(doc);
    if (this.hidesEdits) return null;
    this.keepBase();
    this.confirmed.drop();
    // Nothing is awaited, so there is no trial.
    this.ensureRebuild().awaited = -1;
    return this.attemptOn(
      doc,
      { incarnation, updates: stored.confirmed(), isStored: true, hasStorage: true },
      stored.view,
      this.originOfEdits(compactions, incarnation),
    ) as Rebased;
  }

  /** Continues the attempt if the hub has accepted all edits of its last trial. */
  resume(): Rebased | Trial | null {
    const { attempt } = this;
    if (!attempt || attempt.isWaiting) return null;
    const { awaited, earlier } = this.rebuild!;
    return attempt.proceed({ items: this.outbox.items, awaited, base: earlier ?? [] });
  }

  /** Sends the edits of a trial. */
  send({ items, steps }: Trial): void {
    if (items !== this.outbox.items) this.outbox.replace([...items]);
    const rebuild = this.rebuild!;
    rebuild.outcomes = this.attempt!.outcomes;
    for (const step of steps) {
      rebuild.sent.set(step.item, step);
      if (!this.post(step.item, step.edit!)) return;
    }
  }

  /** Ends the rebuild at `position`: replaces the queue, and reports what was undone. Returns the cause. */
  finish(
    { doc, state, queue, rejected, contested, translate }: Rebased,
    position: Position | null,
  ): Cause {
    const { notices } = this;
    const { cause } = this.rebuild!;
    this.confirmed.reset(state, position);
    if (this.outbox.items.some((item) => this.outcomeOf(item)?.kind === "taken"))
      notices.addFromOtherTabs();
    notices.addAll(rejected, cause === "refused" && this.attempt!.keepsIds ? doc : undefined);
    if (contested.elements.length > 0)
      notices.addRemovals(
        new ContestedRemovals(
          contested.elements,
          this.attempt!.before,
          contested.unsent,
          this.history(),
        ),
        doc,
        translate,
      );
    this.outbox.replace(queue);
    this.rebuild = null;
    this.hidesEdits = false;
    return cause;
  }

  /** Returns null if the hub's updates do not lead to its `clocks`. */
  private attemptOn(
    before: Y.Doc,
    hub: Omit<HubState, "rules" | "url">,
    view: string,
    origin: Origin,
    clocks?: Map<number, number>,
  ): Rebased | Trial | null {
    const { outbox } = this;
    const rebuild = this.rebuild!;
    for (const past of outbox.restoreOriginals((item) => !this.outcomeOf(item)))
      this.settle(past, { kind: "taken" });
    outbox.leaveOtherViews({ before: viewOfDocument(before), now: view });
    // An edit must first be in the document's own IDs, so that a rejection can be described and divided.
    if (origin.maps.size > 0 || origin.initial || outbox.items.some(({ unapplied }) => unapplied))
      rebuild.awaited = -1;
    const rebase = new Rebase(
      before,
      { ...hub, rules: this.rules, url: this.notices.url },
      outbox.items,
      rebuild.outcomes,
      origin,
    );
    rebuild.stage =
      clocks && !rebase.isAt(clocks) ? { phase: "due" } : { phase: "attempting", rebase };
    return this.resume();
  }

  /** Finds how the document's IDs relate to the hub's. Rejects the edits that cannot be placed at all, and queues what the hub has lost. */
  private originOf(copy: Copy, message: MessageOf<"subscribed">): Origin {
    const { doc, creation, compaction } = copy;
    const { outbox, notices } = this;
    const { url } = notices;
    const origin = this.originOfEdits(this.compactions, message.position.incarnation);
    if (creation || notices.replacing || compaction)
      this.rebuild!.cause = creation || notices.replacing ? "recreated" : "compacted";
    if (creation?.orOpen) {
      const whyLost = conflict(
        "depends_on_refused",
        "offline writes were undone because the object on the hub lacks the place that they changed",
      );
      return { ...origin, initial: documentOf([creation.state]), whyLost };
    }
    const ends = endsWithDocument(message.position.incarnation);
    if (creation && !notices.replacing) {
      outbox.take(ends);
      notices.addCopy(
        conflict(
          "exists",
          `${url} already exists; the object that was created offline was replaced by it`,
        ),
        doc,
        creation.nonce,
      );
    }
    if (notices.replacing) {
      // Writes made since the object was found to be replaced belong to the old one.
      notices.addLost(
        new SynclineError(410, "recreated", `${url} was replaced during a write, which was undone`),
        this.abandon(doc, ends),
      );
      return origin;
    }
    if (compaction && !compaction.ids) {
      const writes = this.abandon(doc, (item) => !otherIncarnation(item));
      if (compaction.answer.restored)
        notices.addCopy(
          conflict(
            "depends_on_refused",
            `the hub was restored to a state from before ${url} was compacted; this copy was replaced`,
          ),
          doc,
        );
      else
        notices.addLost(
          conflict(
            "compacted",
            `unacknowledged edits were undone because ${url} was compacted too often since this copy was in sync`,
          ),
          writes,
        );
      // Views stay attached to equal content.
      return { ...origin, initial: doc };
    }
    this.queueMissing(copy, message);
    if (!compaction) return origin;
    origin.maps.set("", compaction.ids!);
    return {
      ...origin,
      whyLost: conflict(
        "compacted",
        `writes were undone because their place was deleted before ${url} was compacted`,
      ),
    };
  }

  /** Queues the content of the document that neither the hub nor the queue has. */
  private queueMissing(
    { doc, compaction, mayWrite, bytesMax, isNew }: Copy,
    message: MessageOf<"subscribed">,
  ): void {
    const { outbox } = this;
    const hubState = compaction
      ? Y.encodeStateVector(compaction.ids!.clocks)
      : message.state_vector;
    const edits = outbox.items.filter((item) => !otherIncarnation(item));
    if (compaction && isNew && mayWrite) {
      // A document from elsewhere does not say which of its edits the hub has acknowledged.
      outbox.addMissing(doc, hubState, { own: true, bytesMax });
    } else if ((compaction || mayWrite) && hasMore(doc, hubState, edits)) {
      outbox.prepend(beyond(doc, hubState, edits), { own: false, bytesMax });
    }
  }

  /** An origin with the maps for other tabs' edits of earlier incarnations. Rejects the edits for which there is none. */
  private originOfEdits(compactions: Compactions, hubIncarnation: string): Origin {
    const maps = new Map<string, IdMap>();
    const unmapped = this.abandon(new Y.Doc(), (item) => {
      const incarnation = this.outcomeOf(item) ? otherIncarnation(item) : incarnationOf(item);
      if (!incarnation || incarnation === hubIncarnation) return false;
      const ids = compactions.get(incarnation, hubIncarnation)?.ids;
      if (ids) maps.set(incarnation, ids);
      return !ids;
    });
    this.notices.addLost(
      conflict(
        "depends_on_refused",
        `stored edits belong to a copy of ${this.notices.url} that was replaced`,
      ),
      unmapped,
    );
    return {
      maps,
      whyLost: conflict(
        "depends_on_refused",
        "writes were undone because they depended on a rejected, lost or deleted value",
      ),
    };
  }
}
