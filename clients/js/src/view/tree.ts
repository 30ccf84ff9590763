// The view of one data object: a tree of nodes that is kept equal to the document's "data" map.
// docs/internals/decisions/0030-views-mirror-the-document.md explains the design.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { logError, SynclineError } from "../base/error.js";
import { Assigned } from "../document/assigned.js";
import { isText, units } from "../document/difference.js";
import { isContainer, isTyped, withTypedForms } from "../document/json.js";
import type { Container } from "../document/json.js";
import type { RecordsByKey } from "../document/record_keys.js";
import { Remote } from "../document/remote.js";
import { clientsOf } from "../document/single_writes.js";
import { openTransaction, unfinishedTransactions } from "../document/transactions.js";
import { itemAt, tailsSince, unitsIn } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import type { Draft } from "../writing/draft.js";
import type { Foresight } from "../writing/foresight.js";
import { WriteLog } from "../writing/write_log.js";
import { isXml, Kinds } from "./assign/kinds.js";
import type { Swaps } from "./assign/swaps.js";
import { Edits } from "./edits.js";
import { FormerViews } from "./former_views.js";
import { listChangesIn } from "./list_changes.js";
import { ListNode } from "./list_node.js";
import { Literals } from "./literals.js";
import { MapNode } from "./map_node.js";
import { nodeOf } from "./node.js";
import type { ViewNode } from "./node.js";
import { readings } from "./readings.js";
import type { Reordering } from "./reordering.js";
import { StrictLists } from "./strict_lists.js";
import { Unread } from "./unread.js";
import { editText, Plan } from "./assign/plan.js";

/**
 * How a view changes its document. The writing methods throw if the write is not allowed.
 * @shortKeys
 */
export interface Writer {
  /** The `DataObject` that the view belongs to. */
  readonly object: { readonly schema: unknown; transact<R>(body: () => R): R };
  readonly foresight: Foresight;
  readonly swaps: Swaps;
  /** Whether typed forms in assigned values name kinds. */
  readonly typedForms: boolean;
  readonly strictLists: boolean;
  /** False among peers, where two concurrent replacements of a list element both stay. */
  readonly hasHub: boolean;
  /** Whether `changed` events are computed. */
  reporting(): boolean;
  requireWriter(): void;
  /** Runs `change` in a transaction and then `commit` in the same one, unless the rules forbid it and it `mayThrow`. */
  write(
    change: () => void,
    commit: (transaction: Y.Transaction) => void,
    mayThrow: (draft: Draft) => boolean,
  ): void;
  /** The fast path for a change of `type` alone. Returns false, without writing, if it does not apply. */
  writeQuietly(type: Container, change: () => void): boolean;
}

/**
 * A write that assigns values in one node.
 * @shortKeys
 */
export interface Assignment<R> {
  /** The values that are assigned, and those that the node shows in their place. */
  given: unknown[];
  old: unknown[];
  /** Replaces the old values instead of changing them. */
  whole: boolean;
  /** Adds the steps to `plan`, and changes nothing. `at` is the node's path. */
  plan(plan: Plan, at: string): R;
  /** Tells `assigned` what local observers see as replaced. */
  report(assigned: Assigned, planned: R): void;
  /** Updates the view. */
  commit(planned: R): void;
}

/** What a write changes: a scalar, one value that may be or replace a moved record, or several values. */
type Extent = "scalar" | "value" | "several";

/** The property of a shared type that holds its node. A WeakMap would be much slower to fill and to collect. */
const NODE = Symbol("view");
type Bound = { [NODE]?: ViewNode | undefined };

/** The node that was last bound to `type`. */
export function nodeFor(type: object): ViewNode | undefined {
  return (type as Bound)[NODE];
}

/**
 * The copies that were made in this turn of views that were attached elsewhere, by original. A swap
 * copies a value before it removes the original, which then takes the place of its copy.
 */
const copies = new Map<ViewNode, ViewNode>();

export class ViewTree {
  readonly root: ViewNode;
  log: WriteLog;
  /** Copies of XML types whose holder was removed, for when it is inserted again. */
  readonly preserved = new WeakMap<object, { copy: unknown; text: string }>();
  /** Null unless the syncer has `strictLists`. */
  readonly strict: StrictLists | null;
  readonly edits = new Edits();
  readonly literals = new Literals(this);
  /** The index writes to a list that the document does not have yet. */
  reordering: Reordering | null = null;
  /** The plan of the assignment that is being made. */
  plan: Plan | null = null;
  /** Whether the changes that are being brought in are another client's. */
  remote = false;
  /** Set from the first time that this view shows a part of another open transaction, until that ends. */
  formerViews: FormerViews | null = null;

  /** The values that the current write inserts. */
  private given: unknown[] = [];
  /** Whether a write is being made. */
  private busy = false;
  /** Whether the line that caused the current write has already returned. */
  private late = false;
  /** The last transaction that held nothing but a write of this view. */
  private own: Y.Transaction | null = null;
  /** The last transaction of which the view may have shown a part before its end. */
  private previewed: Y.Transaction | null = null;
  /** The last other transaction that was brought in at its end. */
  private shown: Y.Transaction | null = null;
  /** How far another transaction had come at the last write of this view inside it. */
  private caughtUp: Progress | null = null;
  /** The nodes that were created inside another transaction. Yjs does not list their further changes in it. */
  private readonly young = new Set<ViewNode>();

  constructor(
    private doc: Y.Doc,
    readonly writer: Writer,
  ) {
    this.log = WriteLog.of(doc);
    this.strict = writer.strictLists ? new StrictLists((list) => nodeFor(list) as ListNode) : null;
    this.root = nodeOf(this.mirror(doc.getMap("data"), null))!;
  }

  /** Makes a write: `change` in the document, then `commit` in the view. */
  write(change: () => void, commit: () => void, extent: Extent): void {
    const alone = openTransaction(this.doc) === null;
    if (!alone) {
      this.formerViews ??= new FormerViews();
      this.previewed = unfinishedTransactions(this.doc)[0]!;
    }
    const finish = (transaction: Y.Transaction): void => {
      if (alone) this.own = transaction;
      this.finish(
        alone && extent !== "scalar"
          ? () => this.edits.record(unitsOf(transaction), extent === "value", commit)
          : commit,
      );
      if (!alone) this.caughtUp = progressOf(transaction);
    };
    this.writer.write(change, finish, this.mayThrow);
  }

  /** As `write`, for a change that replaces values in `type`, or in unobserved maps below it. */
  replace(type: Container, change: () => void, commit: () => void, extent: Extent): void {
    const units: Units[] | null = extent === "scalar" ? null : [];
    if (!this.writer.writeQuietly(type, units ? () => this.log.hot.collect(units, change) : change))
      this.write(change, commit, extent);
    else this.finish(units ? () => this.edits.record(units, extent === "value", commit) : commit);
  }

  /** Makes a live text read `value`. */
  writeText(text: Y.Text, value: string, commit: () => void): void {
    let edits = 0;
    this.write(
      () => (edits = editText(text, value)),
      () => {
        if (edits > 1 && this.writer.reporting())
          Assigned.of(openTransaction(this.doc)!).add(text, []);
        commit();
      },
      "several",
    );
  }

  /** Plans and makes an assignment in `node`, which mirrors a shared type. */
  assign<R>(node: ViewNode, assignment: Assignment<R>): void {
    this.literals.pollRecent();
    let removed: RecordsByKey<ViewNode> | null = null;
    const planFor = (): [Plan, R] =>
      this.converted(node, assignment.given, (kinds, at) => {
        if (!assignment.whole)
          kinds.recordFor = (given) =>
            removed?.find(given) ?? (this.log.moves.removedRecord(given) as ViewNode | undefined);
        const plan = new Plan(kinds, assignment.whole);
        return [plan, assignment.plan(plan, at)];
      });
    let [plan, planned] = planFor();
    // Only the whole plan shows a record that changes its list.
    if (!assignment.whole && (removed = plan.recordsThatReturn())) [plan, planned] = planFor();
    this.strict?.check(plan, this.late, openTransaction(this.doc));
    this.writer.swaps.check(plan.records);
    const change = (): void =>
      this.following(plan, () => {
        for (const value of assignment.old) nodeOf(value)?.preserve();
        plan.run(this.log.moves);
      });
    const commit = (): void =>
      this.following(plan, () => {
        if (this.writer.reporting())
          assignment.report(Assigned.of(openTransaction(this.doc)!), planned);
        plan.orderKeys();
        this.strict?.note(plan);
        plan.unchanged.handOver();
        assignment.commit(planned);
      });
    if (plan.isQuiet(node.type!)) this.replace(node.type!, change, commit, "several");
    else this.write(change, commit, plan.addsOneElement ? "value" : "several");
  }

  /** Makes a write in `node`, which mirrors plain JSON, by storing the whole plain value again with `json` in it. */
  writePlain(node: ViewNode, json: object, commit: () => void): void {
    const path: [ViewNode, object][] = [[node, json]];
    for (; node.parent!.json; node = node.parent!) {
      const [holder, key] = [node.parent!.json, node.parent!.keyOf(node)!];
      json = Array.isArray(holder)
        ? Object.assign([...holder], { [key]: json })
        : { ...holder, [key]: json };
      path.push([node.parent!, json]);
    }
    let stored: (() => void) | undefined;
    const finish = (): void => {
      stored?.();
      for (const [each, content] of path) {
        this.formerViews?.note(each);
        each.json = content;
      }
      commit();
    };
    if (!equalityDeep(node.json, json))
      return this.replace(
        node.parent!.type!,
        () => (stored = node.parent!.storePlain(node, json)),
        finish,
        "value",
      );
    this.writer.requireWriter();
    this.finish(finish);
  }

  /** Runs `convert`, which prepares `given` for storing in `node`. Adds the node's path to an error. */
  converted<R>(node: ViewNode, given: unknown[], convert: (kinds: Kinds, at: string) => R): R {
    const { busy } = this;
    const attempt = (at: string): R =>
      withTypedForms(this.writer.typedForms, () => convert(new Kinds(node), at));
    this.busy = true;
    try {
      const result = attempt("");
      this.given = given;
      return result;
    } catch (error) {
      // Finding the path takes a search in each ancestor, so it is done only now.
      if (error instanceof SynclineError && node.parent) attempt(node.pointer);
      // A comparison has no end in a cycle. The conversion reports it.
      if (error instanceof RangeError)
        for (const value of given) new Kinds(node).convert(value, node.pointer);
      throw error;
    } finally {
      this.busy = busy;
    }
  }

  /** Makes the writes that the program has made only in the view or in a linked literal. */
  settle(): void {
    if (this.reordering) this.afterwards(() => this.reordering!.settle());
    this.literals.pollRecent();
  }

  /** Runs writes whose line has already returned. The hub checks their rules, and other errors are logged. */
  afterwards(body: () => void): void {
    if (this.busy || this.late) return;
    this.late = true;
    try {
      body();
    } catch (error) {
      logError(error);
    } finally {
      this.late = false;
      this.caughtUp = null;
    }
  }

  /** Brings in the changes of a transaction that has ended. */
  transacted(transaction: Y.Transaction): void {
    this.formerViews = null;
    if (transaction === this.own) return;
    if (this.reordering) this.settle();
    this.strict?.forget();
    if (!transaction.local || !this.hasCaughtUp(transaction)) this.refresh(transaction);
    if (this.young.size > 0) this.young.clear();
    this.shown = transaction;
  }

  /** Makes the view and the document equal, before a write. */
  catchUp(): void {
    if (this.reordering) this.settle();
    this.refreshOpen();
  }

  /** Brings in the changes of transactions that are still open, or whose observers have yet to run. */
  refreshOpen(): void {
    const transactions = unfinishedTransactions(this.doc);
    if (transactions.length === 0) return;
    const open = openTransaction(this.doc);
    if (open && this.hasCaughtUp(open)) return;
    if (this.reordering) this.settle();
    if (
      transactions.every(
        (each) => each === this.own || each === this.shown || each.changed.size === 0,
      )
    )
      return;
    this.previewed = transactions[0]!;
    if (open) this.formerViews ??= new FormerViews();
    for (const transaction of transactions) if (transaction !== this.own) this.refresh(transaction);
  }

  /** Shows the document as it is after the open transaction was taken back. */
  takenBack(): void {
    if (unfinishedTransactions(this.doc)[0] !== this.previewed) return;
    const { formerViews } = this;
    this.caughtUp = null;
    this.reload(this.doc);
    formerViews?.restore(this.root);
  }

  /** Continues on `doc`. `translate` maps the ID of a reapplied item to its new ID. */
  reload(doc: Y.Doc, translate: (id: Y.ID) => Y.ID = (id) => id): void {
    const bound: ViewNode[] = [];
    const rebind = (node: ViewNode, type: unknown): void => {
      if (!node.type) return;
      if ((type as object | undefined)?.constructor !== node.type.constructor) return node.detach();
      let item = null as Y.Item | null;
      for (const child of node.children()) {
        const old = child.type?._item;
        if (!old) continue;
        // Most items are still under their key or behind their neighbour, which saves a search.
        const likely =
          old.parentSub === null ? item?.right : (type as Container)._map.get(old.parentSub);
        const id = translate(old.id);
        item = likely && Y.compareIDs(likely.id, id) ? likely : itemAt(doc, id);
        rebind(
          child,
          item && item.parent === type && !item.deleted ? item.content.getContent()[0] : undefined,
        );
      }
      bind(node, type as Container);
      if (node instanceof ListNode)
        for (const id of node.ids) ({ client: id.client, clock: id.clock } = translate(id));
      // Most maps are unchanged, and comparing them now saves a second pass over cold memory.
      if (!(node instanceof MapNode && node.isCurrent)) bound.push(node);
    };
    this.strict?.forget();
    this.remote = doc !== this.doc;
    this.doc = doc;
    this.log = WriteLog.of(doc);
    rebind(this.root, doc.getMap("data"));
    for (const node of bound.reverse()) if (node.type) node.refresh();
  }

  /** The value that a view shows for `shared`. `given`: what a local write converted to `shared`. `key`: its place in `parent`. */
  mirror(
    shared: unknown,
    parent: ViewNode | null,
    given?: unknown,
    key: string | number = 0,
  ): unknown {
    if (typeof shared !== "object" || shared === null) return shared;
    const live = shared instanceof Y.Map || shared instanceof Y.Array;
    if (!live && shared instanceof Y.AbstractType) parent?.expose();
    if (isText(shared)) return units(shared);
    if (!live && !isContainer(shared)) return shared;

    const original = nodeOf(given);
    const kept = live && original?.type === shared ? original : this.plan?.unchanged.take(shared);
    if (kept) {
      kept.parent = parent;
      kept.lastKey = key;
      original?.expose();
      return kept.object;
    }
    const source = sourceOf(given);
    if (source) this.edits.inserted(source);
    const list = shared instanceof Y.Array || Array.isArray(shared);
    const guide = guideOf(given, original, list);
    const node: ViewNode =
      guide && original && !original.attached
        ? original
        : list
          ? new ListNode(this)
          : new MapNode(this);
    if (original?.attached) noteCopy(original, node);
    node.lastKey = key;
    this.attach(node, shared, parent, guide);
    if (original) for (const each of [original, node]) each.expose();
    else if (this.plan) Unread.watch(node);
    return node.object;
  }

  /** Makes a new or detached node show `shared`. `guide` is as `given` in `mirror`. */
  attach(node: ViewNode, shared: object, parent: ViewNode | null, guide?: object): void {
    ++node.revision;
    node.unread?.stop();
    node.tree = this;
    node.parent = parent;
    node.former = node.lastType = null;
    if (shared instanceof Y.Map || shared instanceof Y.Array) {
      const previous = nodeFor(shared);
      if (previous) node.inherit(previous);
      bind(node, shared);
    } else {
      node.json = shared;
    }
    if (openTransaction(this.doc) && openTransaction(this.doc) !== this.own) this.young.add(node);
    node.load(shared, guide);
  }

  /** Whether `value` is what a view shows for `shared`. */
  mirrors(value: unknown, shared: unknown): boolean {
    if (typeof shared !== "object") return Object.is(value, shared);
    const node = nodeOf(value);
    if (node)
      return node.json
        ? equalityDeep(node.json, shared)
        : node.type !== null && node.type === shared;
    if (isText(shared)) return value === units(shared);
    return Object.is(value, shared) || (value instanceof Uint8Array && equalityDeep(value, shared));
  }

  /** Returns the copy that was preserved of a removed XML type, or else `value`. */
  takePreserved(value: unknown): unknown {
    const removed = value instanceof Y.AbstractType && value._item?.deleted;
    return (removed && this.preserved.get(value)?.copy) || value;
  }

  /** The first half of a move cannot be taken back, so the hub must get the second and reject both. */
  private readonly mayThrow = ({ deleted }: Draft): boolean => {
    const { edits, given } = this;
    this.given = [];
    const insertsMoved = (value: unknown): boolean => {
      if (!isContainer(value)) return false;
      const source = sourceOf(value);
      return source
        ? !source.attached && edits.isMoving(source)
        : Object.values(value).some(insertsMoved);
    };
    const removed = [...deleted].flatMap(({ content }) =>
      content instanceof Y.ContentType ? (nodeFor(content.type) ?? []) : [],
    );
    return !this.late && !given.some(insertsMoved) && !removed.some((node) => edits.isMoving(node));
  };

  /** Whether nothing has happened in `transaction` since a write of this view. */
  private hasCaughtUp(transaction: Y.Transaction): boolean {
    return (
      transaction === this.caughtUp?.transaction &&
      progressOf(transaction).changes === this.caughtUp.changes
    );
  }

  private following(plan: Plan, body: () => void): void {
    this.plan = plan;
    try {
      body();
    } finally {
      this.plan = null;
    }
  }

  private finish(commit: () => void): void {
    const { busy } = this;
    this.busy = true;
    if (this.given.length > 0) this.given = [];
    try {
      commit();
      if (copies.size > 0) this.completeMoves();
    } finally {
      this.busy = busy;
    }
  }

  private refresh(transaction: Y.Transaction): void {
    this.remote = transaction.origin instanceof Remote;
    let lists;
    for (const [type, keys] of transaction.changed) {
      if (type._item?.deleted) continue; // its view keeps the content that it had
      const text = isText(type);
      const holder = text ? type.parent : type;
      const node = holder && nodeFor(holder);
      if (!node || node.type !== (holder as unknown)) noteInnerChange(type);
      else if (!(node instanceof ListNode)) node.refresh(text ? [type._item!.parentSub] : keys);
      else {
        const texts = (lists ??= textsByList(transaction)).get(holder);
        if (lists.delete(holder)) this.refreshList(node, transaction, texts!);
      }
    }
    for (const node of [...this.young]) if (node.type && !node.type._item?.deleted) node.refresh();
  }

  private refreshList(node: ListNode, transaction: Y.Transaction, texts: Y.Text[]): void {
    const isNext = transaction !== this.previewed && unfinishedTransactions(this.doc).length === 1;
    if (isNext) node.show(listChangesIn(node.type!, transaction, texts));
    else node.refresh();
  }

  private completeMoves(): void {
    for (const [original, copy] of copies) {
      if (original.attached) continue;
      copies.delete(original);
      const { parent, tree } = copy;
      const shared = copy.type ?? copy.json;
      if (
        !parent ||
        !shared ||
        !equalityDeep(original.snapshot(), copy.snapshot()) ||
        !isFree(original)
      )
        continue;
      const index = parent.keyOf(copy)!;
      copy.detach();
      tree.mirror(shared, parent, original.object);
      parent.swap(index, original);
      copy.forwardTo(original);
    }
  }
}

/** The lists that `transaction` has changed, or changed texts in, each with those texts. */
function textsByList({ changed }: Y.Transaction): Map<unknown, Y.Text[]> {
  const lists = new Map<unknown, Y.Text[]>();
  for (const type of changed.keys()) {
    const list = isText(type) ? type.parent : type;
    if (list instanceof Y.Array && !lists.has(list)) lists.set(list, []);
    if (isText(type) && !type._item?.deleted) lists.get(list)?.push(type);
  }
  return lists;
}

/** How often each XML type that a view shows has changed. */
const revisions = new WeakMap<object, number>();

/** A number that grows when the content of `value` changes while its identity stays, as that of XML does. */
export function revisionOf(value: unknown): number {
  return revisions.get(value as object) ?? 0;
}

/** Tells the view that holds `type`, or the XML around it, of a change in it. */
function noteInnerChange(type: NonNullable<Container["parent"]>): void {
  while (type.parent && !nodeFor(type.parent)) type = type.parent;
  const holder = type.parent && nodeFor(type.parent);
  if (!holder?.attached || !isXml(type)) return;
  revisions.set(type, revisionOf(type) + 1);
  holder.changed();
}

/** The node of the record that a view or a snapshot shows. */
function sourceOf(value: unknown): ViewNode | undefined {
  const source = nodeOf(value) ?? (value ? readings.sourceOf(value) : undefined);
  return (source?.lastType && nodeFor(source.lastType)) ?? source;
}

/** Whether no part of a detached node has been inserted elsewhere. */
function isFree(node: ViewNode): boolean {
  return (
    !node.attached &&
    Object.values(node.target).every(
      (value) =>
        typeof value !== "object" ||
        value === null ||
        (nodeOf(value) ? isFree(nodeOf(value)!) : !isContainer(value)),
    )
  );
}

interface Progress {
  transaction: Y.Transaction;
  /** Grows with each insertion and deletion. */
  changes: number;
}

/**
 * The ranges of a delete set. Yjs looks a client up for each deletion, so counting the lookups shows
 * progress without a pass over all clients, of which hot keys make thousands.
 */
class CountedRanges<V> extends Map<number, V> {
  lookups = 0;

  override get(client: number): V | undefined {
    ++this.lookups;
    return super.get(client);
  }
}

function progressOf(transaction: Y.Transaction): Progress {
  const { doc, deleteSet } = transaction;
  const ranges =
    deleteSet.clients instanceof CountedRanges
      ? deleteSet.clients
      : new CountedRanges(deleteSet.clients);
  deleteSet.clients = ranges;
  return {
    transaction,
    changes: Y.getState(doc.store, doc.clientID) + WriteLog.of(doc).hot.writes + ranges.lookups,
  };
}

/** The units that an open transaction has inserted and deleted. */
function unitsOf(transaction: Y.Transaction): Units[] {
  const { doc, beforeState, deleteSet } = transaction;
  const inserted = tailsSince(doc, beforeState, clientsOf(transaction)).map(
    ({ client, clock }) => ({ client, clock, len: Y.getState(doc.store, client) - clock }),
  );
  return [...inserted, ...unitsIn(deleteSet)];
}

function bind(node: ViewNode, type: Container): void {
  // Otherwise a replaced document would keep later ones alive, through the nodes that were removed from those.
  if (node.type) (node.type as Bound)[NODE] = undefined;
  node.type = node.lastType = type;
  (type as Bound)[NODE] = node;
}

/** Remembers for this turn that `copy` was made from `original`. */
function noteCopy(original: ViewNode, copy: ViewNode): void {
  if (copies.size === 0) queueMicrotask(() => copies.clear());
  copies.set(original, copy);
}

/** What shows the content that a write made from `given`, whose node is `original`. A Yjs type or a typed form does not. */
function guideOf(
  given: unknown,
  original: ViewNode | undefined,
  isList: boolean,
): object | undefined {
  return isContainer(given) && Array.isArray(given) === isList && (original || !isTyped(given))
    ? (original?.target ?? given)
    : undefined;
}
