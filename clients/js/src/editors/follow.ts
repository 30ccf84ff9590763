// Makes a document equal to a rebuilt one, IDs included, while its shared types and their observers stay.
//
// This is the only file of the folder that changes Yjs's internal state. It takes two steps.
// `showDifference` lets the observers see an ordinary remote change, under temporary IDs.
// `adoptStore` then puts the rebuilt document's structs under the same type objects.
import { uint32 } from "lib0/random";
import * as Y from "yjs";
import { undisturbed } from "../base/error.js";
import { Remote } from "../document/remote.js";
import { openTransaction } from "../document/transactions.js";
import { deleteUnits, deletionsFrom, outside, rangeOf } from "../document/updates.js";
import { haveAlikeValues, matchingRuns } from "./matching_runs.js";
import type { Translate } from "./matching_runs.js";

type Type = Y.ContentType["type"];

/** Each live type of the document, with the type of the rebuilt one that it now equals. */
export type Pairs = Map<Type, Type>;

/** The client ID under which a document writes. */
export interface Writer {
  clientID: number;
  renew(): void;
}

/**
 * Makes `doc.clientID` constant outside transactions, since Lexical remembers it to skip its own
 * caret. The ID for writes must change at each rebuild, which may take back some of its clocks.
 */
export function separateWriter(doc: Y.Doc): Writer {
  const shown = doc.clientID;
  const writer = { clientID: shown, renew: () => void (writer.clientID = uint32()) };
  Object.defineProperty(doc, "clientID", {
    get: () => (openTransaction(doc) ? writer.clientID : shown),
    set() {},
  });
  return writer;
}

/** Gives `doc` the content of `next` in one remote transaction. */
export function showDifference(doc: Y.Doc, next: Y.Doc, translate: Translate): Pairs {
  const pairs: Pairs = new Map();
  const change = (transaction: Y.Transaction): void => {
    const difference = new Difference(transaction, next, translate, pairs);
    for (const name of new Set([...doc.share.keys(), ...next.share.keys()]))
      difference.match(doc.get(name), next.get(name));
  };
  undisturbed(() => Y.transact(doc, change, new Remote(null), false));
  return pairs;
}

/** Moves the structs of `next` into `doc`. That uses `next` up. */
export function adoptStore(doc: Y.Doc, next: Y.Doc, pairs: Pairs): void {
  [doc.store, next.store] = [next.store, doc.store];
  for (const [type, { _start, _map, _length, _item }] of pairs) {
    Object.assign(type, { _start, _map, _length, _item });
    type._searchMarker?.splice(0);
    if (_item) (_item.content as Y.ContentType).type = type;
    for (let item = _start; item; item = item.right) item.parent = type;
    for (const last of _map.values())
      for (let item: Y.Item | null = last; item; item = item.left) item.parent = type;
  }
  // An editor that still holds a removed type then writes into the discarded document.
  // The paired types are in both stores, so `doc` comes last.
  for (const owner of [next, doc])
    for (const structs of owner.store.clients.values())
      for (const { content } of structs as Y.Item[])
        if (content instanceof Y.ContentType) content.type.doc = owner;
}

function liveItemsOf({ _start }: Type): Y.Item[] {
  const items: Y.Item[] = [];
  for (let item = _start; item; item = item.right) if (!item.deleted) items.push(item);
  return items;
}

const typeIn = ({ content }: Y.Item): Type | null =>
  content instanceof Y.ContentType ? content.type : null;

class Difference {
  private readonly client = uint32();

  constructor(
    private readonly transaction: Y.Transaction,
    private readonly next: Y.Doc,
    private readonly translate: Translate,
    private readonly pairs: Pairs,
  ) {}

  /** Gives `type` the content of `model`, at any depth. */
  match(type: Type, model: Type): void {
    this.pairs.set(type, model);
    for (const key of new Set([...type._map.keys(), ...model._map.keys()]))
      this.matchMember(type, type._map.get(key), model._map.get(key));
    this.matchSequence(type, model);
  }

  private matchMember(type: Type, old: Y.Item | undefined, now: Y.Item | undefined): void {
    if (!now || now.deleted) old?.delete(this.transaction);
    else if (!old || old.deleted || !haveAlikeValues(old, now))
      this.copy(now, now.length - 1, now.length, { type, left: old?.lastId ?? null, right: null });
    else if (typeIn(old)) this.match(typeIn(old)!, typeIn(now)!);
  }

  private matchSequence(type: Type, model: Type): void {
    const [olds, nows] = [liveItemsOf(type), liveItemsOf(model)];
    const runs = matchingRuns(olds, nows, this.next, this.translate);
    // Before the insertions, which split the old items.
    const gone = outside(olds.map(rangeOf), deletionsFrom(runs));
    let left: Y.ID | null = null;
    let [index, offset] = [0, 0];
    const copyUpTo = (end: Y.Item | undefined, endOffset: number, right: Y.ID | null): void => {
      for (let item; (item = nows[index]); ++index, offset = 0) {
        const to = item === end ? endOffset : item.length;
        if (offset < to) left = this.copy(item, offset, to, { type, left, right });
        if (item === end) return;
      }
    };
    for (const run of runs) {
      const first = Y.createID(run.client, run.clock);
      copyUpTo(run.item, run.offset, first);
      left = Y.createID(run.client, run.clock + run.len - 1);
      offset = run.offset + run.len;
      const inner = typeIn(run.item);
      if (inner) this.match(typeIn(Y.getItem(this.transaction.doc.store, first))!, inner);
    }
    copyUpTo(undefined, 0, null);
    if (gone.length > 0) deleteUnits(this.transaction, gone);
    type._searchMarker?.splice(0);
  }

  /** Inserts a copy of the units of `source` from `from` up to `to`. Returns the ID of its last unit. */
  private copy(
    source: Y.Item,
    from: number,
    to: number,
    { type, left, right }: { type: Type; left: Y.ID | null; right: Y.ID | null },
  ): Y.ID {
    const { transaction, client } = this;
    const { store } = transaction.doc;
    let content = source.content.copy();
    if (to < source.length) content.splice(to);
    if (from > 0) content = content.splice(from);
    const id = Y.createID(client, Y.getState(store, client));
    const item = new Y.Item(id, null, left, null, right, type, source.parentSub, content);
    item.getMissing(transaction, store); // finds the neighbours by their IDs
    item.integrate(transaction, 0);
    if (typeIn(item)) this.match(typeIn(item)!, typeIn(source)!);
    return item.lastId;
  }
}
