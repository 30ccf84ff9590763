// The view of one data object: a tree of nodes that is kept equal to the document's "data" map.
// docs/internals/decisions/0030-views-mirror-the-document.md explains the design.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { units } from "../difference.js";
import { HotKeys } from "../hot_keys.js";
import { isPlain } from "../json.js";
import { itemAt } from "../updates.js";
import { ListNode } from "./list_node.js";
import { MapNode } from "./map_node.js";
import { nodeOf } from "./node.js";
import type { Container, ViewNode } from "./node.js";

/** How a view changes its document. Both methods throw if the write is not allowed. */
export interface Writer {
  /** Runs `change` in a transaction and, unless the access rules forbid it, `commit` in the same one. */
  write(change: () => void, commit: (transaction: Y.Transaction) => void): void;
  /** The fast path for a change of `type` alone. Returns false, without writing, if it does not apply. */
  writeQuietly(type: Container, change: () => void): boolean;
}

/** Whether a view shows `value` as a string. */
export function isText(value: unknown): value is Y.Text {
  return value instanceof Y.Text && !(value instanceof Y.XmlText);
}

const nodes = new WeakMap<object, ViewNode>();

/**
 * The copies that were made in this turn of views that were attached elsewhere, by original. A swap
 * copies a value before it removes the original, which then takes the place of its copy.
 */
const copies = new Map<ViewNode, ViewNode>();

export class ViewTree {
  readonly root: ViewNode;
  hot: HotKeys;
  /** Copies of XML types whose holder was removed, for when it is inserted again. */
  readonly preserved = new WeakMap<object, unknown>();

  /** The last transaction that held nothing but a write of this view. */
  private own: Y.Transaction | null = null;
  /** How far another transaction had come at the last write of this view inside it. */
  private caughtUp: Progress | null = null;
  /** The nodes that were created inside another transaction. Yjs does not list their further changes in it. */
  private readonly young = new Set<ViewNode>();

  constructor(
    private doc: Y.Doc,
    readonly writer: Writer,
  ) {
    this.hot = HotKeys.of(doc);
    this.root = nodeOf(this.mirror(doc.getMap("data"), null))!;
  }

  /** Makes a write of `node`: `change` in the document, then `commit` in the view. */
  write(node: ViewNode, change: () => void, commit: () => void): void {
    if (node.json) promote(node);
    const alone = this.doc._transaction === null;
    this.writer.write(change, (transaction) => {
      if (alone) this.own = transaction;
      commit();
      if (copies.size > 0) this.completeMoves();
      if (!alone) this.caughtUp = progressOf(transaction);
    });
  }

  /** As `write`, for a change that replaces one value of `node`. */
  replace(node: ViewNode, change: () => void, commit: () => void): void {
    if (!node.type || !this.writer.writeQuietly(node.type, change)) return this.write(node, change, commit);
    commit();
    if (copies.size > 0) this.completeMoves();
  }

  /** Brings in the changes of a transaction that has ended. */
  transacted(transaction: Y.Transaction): void {
    if (transaction === this.own) return;
    this.refresh(transaction);
    this.young.clear();
  }

  /** Brings in the changes of transactions that are still open, or whose observers have yet to run. */
  catchUp(): void {
    const transactions = this.doc._transactionCleanups;
    if (transactions.length === 0) return;
    const open = this.doc._transaction;
    if (open && open === this.caughtUp?.transaction && progressOf(open).changes === this.caughtUp.changes) return;
    for (const transaction of transactions) this.refresh(transaction);
  }

  /** Continues on `doc`. `translate` maps the ID of a reapplied item to its new ID. */
  reload(doc: Y.Doc, translate: (id: Y.ID) => Y.ID = (id) => id): void {
    const bound: ViewNode[] = [];
    const rebind = (node: ViewNode, type: unknown): void => {
      if (!node.type) return;
      if ((type as object | undefined)?.constructor !== node.type.constructor) return node.detach();
      for (const child of node.children()) {
        const item = child.type?._item && itemAt(doc, translate(child.type._item.id));
        rebind(child, item && item.parent === type && !item.deleted ? item.content.getContent()[0] : undefined);
      }
      bind(node, type as Container);
      if (node instanceof ListNode) node.ids = node.ids.map(translate);
      bound.push(node);
    };
    this.doc = doc;
    this.hot = HotKeys.of(doc);
    rebind(this.root, doc.getMap("data"));
    for (const node of bound.reverse()) if (node.type) node.refresh();
  }

  /** The value that a view shows for `shared`. `given`: what a local write converted to `shared`. */
  mirror(shared: unknown, parent: ViewNode | null, given?: unknown): unknown {
    if (typeof shared !== "object" || shared === null) return shared;
    if (isText(shared)) return units(shared);
    const live = shared instanceof Y.Map || shared instanceof Y.Array;
    if (!live && !Array.isArray(shared) && !isPlain(shared)) return shared;

    const original = nodeOf(given);
    const list = shared instanceof Y.Array || Array.isArray(shared);
    const node = original && !original.attached ? original : list ? new ListNode(this) : new MapNode(this);
    if (original?.attached) {
      if (copies.size === 0) queueMicrotask(() => copies.clear());
      copies.set(original, node);
    }
    node.tree = this;
    node.parent = parent;
    if (live) bind(node, shared);
    else node.json = shared;
    if (this.doc._transaction && this.doc._transaction !== this.own) this.young.add(node);
    // A Yjs type that the program passed is no guide to the content.
    (node as ViewNode).load(shared, given instanceof Y.AbstractType ? undefined : (given as object | undefined));
    return node.object;
  }

  /** Whether `value` is what a view shows for `shared`. */
  mirrors(value: unknown, shared: unknown): boolean {
    const node = nodeOf(value);
    if (node) return node.json ? equalityDeep(node.json, shared) : node.type !== null && node.type === shared;
    if (isText(shared)) return value === units(shared);
    return Object.is(value, shared) || (value instanceof Uint8Array && equalityDeep(value, shared));
  }

  /** Returns the copy that was preserved of a removed XML type, or else `value`. */
  takePreserved(value: unknown): unknown {
    const removed = value instanceof Y.AbstractType && value._item?.deleted;
    return (removed && this.preserved.get(value)) || value;
  }

  private refresh(transaction: Y.Transaction): void {
    for (const [type, keys] of transaction.changed) {
      if (type._item?.deleted) continue; // its view keeps the content that it had
      const text = isText(type);
      const holder = text ? type.parent : type;
      const node = holder && nodes.get(holder);
      if (node && node.type === (holder as unknown)) node.refresh(text ? [type._item!.parentSub] : keys);
    }
    for (const node of [...this.young]) if (node.type && !node.type._item?.deleted) node.refresh();
  }

  private completeMoves(): void {
    for (const [original, copy] of copies) {
      if (original.attached) continue;
      copies.delete(original);
      const { parent, type, tree } = copy;
      if (!parent || !type || !equalityDeep(original.snapshot(), copy.snapshot())) continue;
      tree.mirror(type, parent, original.object);
      parent.swap(copy, original);
      copy.forwardTo(original);
      copy.detach();
    }
  }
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
  const ranges = deleteSet.clients instanceof CountedRanges ? deleteSet.clients : new CountedRanges(deleteSet.clients);
  deleteSet.clients = ranges;
  return { transaction, changes: Y.getState(doc.store, doc.clientID) + HotKeys.of(doc).writes + ranges.lookups };
}

function bind(node: ViewNode, type: Container): void {
  node.type = type;
  nodes.set(type, node);
}

/** Plain JSON can only be replaced as a whole, so the first write into it converts it to shared types. */
function promote(node: ViewNode): void {
  if (node.parent!.json) promote(node.parent!);
  else node.parent!.promote(node);
}
