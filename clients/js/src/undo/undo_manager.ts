// Yjs's undo manager, changed where an undo would lose a value that the user did not write.
//
// Yjs restores no item that a step lists among its insertions, and ignores such an item when it checks
// for later writes. Just before a step is undone, this class therefore adds items to that list.
import * as Y from "yjs";
import { idKey, idsIn, valueAt } from "../document/insertions.js";
import { successorsOf } from "../document/successors.js";
import { addTrait, copyTraits, hasTrait } from "../document/traits.js";
import { openTransaction, unfinishedTransactions } from "../document/transactions.js";
import {
  deletionsFrom,
  inside,
  itemAt,
  outside,
  tailsSince,
  unitAt,
  unitsIn,
} from "../document/updates.js";
import type { Deletions, Units } from "../document/updates.js";
import { isolate, replaceElement } from "../writing/list_edits.js";
import { noteRestored } from "../writing/restorations.js";
import { Rollback } from "../writing/rollback.js";
import { isSharedRecord, spareSharedRecords } from "../writing/shared_records.js";
import { WITHOUT_UNDO } from "../writing/without_undo.js";
import { WriteLog } from "../writing/write_log.js";
import { isXml } from "../view/assign/kinds.js";
import type { Succession } from "../recovery/succession.js";
import { carriedSteps } from "./carried_steps.js";
import { carryKeptContent, ownRuns } from "./kept_content.js";
import { MovesBack } from "./moves_back.js";
import { relinkRestoredMembers } from "./older_yjs.js";

type Step = Y.UndoManager["undoStack"][number];

/** The initial characters of each text that took the place of an equal string. */
const conversions = new WeakMap<object, Units>();
/** The client IDs of this user's writes from before a document was rebuilt. */
const formerClients = new WeakMap<Y.Doc, Set<number>>();

export class SharedUndoManager extends Y.UndoManager {
  /** For the step that is being undone. */
  private movesBack: MovesBack | null = null;
  /** The document's clocks when the history began. */
  private readonly start = Y.decodeStateVector(Y.encodeStateVector(this.doc));
  /** The origin of the editor whose typing is the last change in the history, or null. */
  private editor: unknown = null;

  constructor(data: Y.Map<unknown>) {
    super(data, {
      captureTransaction: (transaction) => noteCreations(transaction) && this.captures(transaction),
      deleteFilter: (item) => !isInUse(item) && !this.movesBack?.spares(item),
    });
    const log = WriteLog.of(this.doc);
    log.replacements = new Set();
    log.moves.history = new Map();
  }

  /** Takes over the steps of the manager whose document this one's has replaced. */
  carryOver(earlier: SharedUndoManager, succession: Succession): void {
    const { before, doc } = succession;
    const clients = new Set<number>();
    formerClients.set(doc, clients);
    if (!earlier.canUndo() && !earlier.canRedo()) return;
    carryKeptContent(succession);
    for (const id of WriteLog.of(before).overtakenRemovals)
      WriteLog.of(doc).overtakenRemovals.push(id);
    this.undoStack = carriedSteps(earlier.undoStack, succession);
    this.redoStack = carriedSteps(earlier.redoStack, succession);
    for (const [client, structs] of before.store.clients) {
      if (!isOwn(client, before)) continue;
      // A reapplied unit keeps its clock.
      for (const each of [
        client,
        ...successorsOf(client, (other) => doc.store.clients.has(other)),
      ]) {
        clients.add(each);
        this.start.set(each, earlier.start.get(client) ?? 0);
      }
      for (const old of structs) if (old instanceof Y.Item) carryNotes(old, succession);
    }
  }

  override undo(): Step | null {
    return this.amending("undoing", () => super.undo());
  }

  override redo(): Step | null {
    return this.amending("redoing", () => super.redo());
  }

  /**
   * An editor writes under its own origin, and usually has its own history. But this one would remove a record
   * with all that was typed in it, so typing in a record that it has added makes steps too.
   */
  private captures(transaction: Y.Transaction): boolean {
    const { origin, local, changedParentTypes: changed } = transaction;
    if (origin === WITHOUT_UNDO) {
      this.exclude(transaction);
      return false;
    }
    const editor = origin === this ? null : origin;
    if (
      editor !== null &&
      !(
        local &&
        [...changed.keys()].some(
          (type) => isEditable(type) && !isXml(type.parent) && this.hasAdded(type._item),
        )
      )
    )
      return false;
    if (editor !== this.editor) {
      this.stopCapturing();
      this.trackedOrigins = new Set([null, this, (this.editor = editor)]);
    }
    return true;
  }

  /** If listeners make several transactions, Yjs counts the later ones' insertions for the earlier ones too. */
  private exclude(transaction: Y.Transaction): void {
    const step = this.undoStack.at(-1);
    if (!step || transaction === unfinishedTransactions(this.doc)[0]) return;
    const later = tailsSince(this.doc, transaction.beforeState).map(({ client, clock }) => ({
      client,
      clock,
      len: Y.getState(this.doc.store, client) - clock,
    }));
    step.insertions = deletionsFrom(outside(unitsIn(step.insertions), deletionsFrom(later)));
  }

  /** Whether this client has added `item`, or a container of it, since the history began. */
  private hasAdded(item: Y.Item | null): boolean {
    if (!item) return false;
    return (
      (!isForeign(item) && item.id.clock >= (this.start.get(item.id.client) ?? 0)) ||
      this.hasAdded((item.parent as Y.Map<unknown>)._item)
    );
  }

  /** Yjs pops steps, inside its transaction, until one changes something. */
  private amending(state: "undoing" | "redoing", body: () => void): Step | null {
    const stack = state === "undoing" ? this.undoStack : this.redoStack;
    Rollback.protect(this.doc, () => {
      const saved = stack.map((step) => [step, { ...step }] as const);
      return () => {
        saved.forEach(([step, fields], at) => (stack[at] = Object.assign(step, fields)));
        this.emit("stack-cleared", [{ undoStackCleared: false, redoStackCleared: false }]);
      };
    });
    stack.pop = () => {
      this.amend(stack.at(-1)!);
      return Array.prototype.pop.call(stack);
    };
    // Yjs 13.6.16 and 13.6.17 return null instead of the step.
    let step: Step | null = null;
    const popped = ({ stackItem }: { stackItem: Step }): void => void (step = stackItem);
    this.on("stack-item-popped", popped);
    try {
      return this.doc.transact((transaction) => {
        body();
        relinkRestoredMembers(transaction);
        // Yjs reads this when the transaction ends.
        this[state] = true;
        this.movesBack?.finish();
        if (step) noteRestorations(step, transaction);
        return step;
      }, this);
    } finally {
      this.off("stack-item-popped", popped);
      this[state] = false;
      this.movesBack = null;
      Reflect.deleteProperty(stack, "pop");
    }
  }

  private amend(step: Step): void {
    spareSharedRecords(step, this.doc, isOwn);
    const { stuck } = (this.movesBack = new MovesBack(this.doc, step));
    const skipped = inside(WriteLog.of(this.doc).overtakenRemovals, step.deletions);
    const spared: Units[] = [];
    for (const item of itemsOf(this.doc, step.deletions)) {
      skipped.push(...unusedCollection(item.right, step));
      // A concurrent write into a removed map was deleted on arrival. It must not keep the member from being restored.
      const holder = (item.parent as Y.Map<unknown>)._item;
      if (item.parentSub === null || !holder || !Y.isDeleted(step.deletions, holder.id)) continue;
      for (let next = item.right; next && !Y.isDeleted(step.deletions, next.id); next = next.right)
        skipped.push(unitsOf(next));
    }
    for (const item of itemsOf(this.doc, step.insertions)) {
      if (isForeign(item)) continue;
      const initial = initialCharacters(item, step);
      if (initial) {
        spared.push(unitsOf(item), initial);
        skipped.push({ ...item.origin!, len: 1 });
      } else if (isCollection(item) && !clearsKeyOf(item, step)) {
        // Another user may be writing into it. The null that it has replaced stays away.
        spared.push(unitsOf(item));
      } else if (item.parentSub !== null)
        skipped.push(
          ...obstaclesOf(item, step),
          ...conversionOf(item),
          ...unusedCollection(item.right, step),
        );
      else if (item.parent instanceof Y.Array) skipped.push(...this.restoreElement(item, step));
    }
    const kept = outside(
      spared.reduce(without, unitsIn(step.insertions)),
      deletionsFrom(stuck.map(({ to }) => unitAt(to))),
    );
    const insertions = deletionsFrom([
      ...kept,
      ...skipped,
      ...stuck.map(({ from }) => unitAt(from)),
    ]);
    step.insertions = Y.mergeDeleteSets([insertions]);
  }

  /**
   * Restores the element that `inserted` replaced, as a replacement in turn, so that it yields to a
   * concurrent one. Returns that element instead if another user's has taken the place.
   */
  private restoreElement(inserted: Y.Item, step: Step): Units[] {
    const old = Y.isDeleted(step.deletions, inserted.lastId)
      ? null
      : replacedBy(inserted, step, this.doc);
    if (!old) return [];
    const list = inserted.parent as Y.Array<unknown>;
    // Yjs merges a plain value with those that were appended behind it.
    let current = isolate(list, inserted.id)!;
    while (current.redone) current = isolate(list, current.redone)!;
    if (current.deleted) {
      const byThisUser = [...this.undoStack, ...this.redoStack].some(({ deletions }) =>
        Y.isDeleted(deletions, current.lastId),
      );
      return byThisUser ? [] : [{ ...old, len: 1 }];
    }
    const item = isolate(list, old);
    if (
      !item ||
      item.redone ||
      item.content instanceof Y.ContentDeleted ||
      item.content instanceof Y.ContentDoc
    )
      return [];
    // Yjs fills a restored container with its old content.
    item.redone = replaceElement(
      current.parent as Y.Array<unknown>,
      current.id,
      item.content.copy().getContent()[0],
      true,
    );
    itemAt(this.doc, item.redone)!.keep = true;
    return [];
  }
}

function noteRestorations({ deletions }: Step, transaction: Y.Transaction): void {
  const restored = itemsOf(transaction.doc, deletions).flatMap((item) => {
    const copy = item.redone;
    if (!copy || copy.clock < (transaction.beforeState.get(copy.client) ?? 0)) return [];
    const record = isSharedRecord(item) && valueAt(transaction.doc, copy);
    if (record) addTrait(record, "shared record");
    return [{ ...unitsOf(item), copy }];
  });
  if (restored.length > 0) noteRestored(transaction, restored);
}

/** Repeats for a rebuilt document what is known about how the item `old` was made. */
function carryNotes(old: Y.Item, succession: Succession): void {
  const { before, doc } = succession;
  const ownId = (id: Y.ID): Y.ID | undefined => ownRuns(succession, [{ ...id, len: 1 }])[0]?.to;
  for (const id of old.parent instanceof Y.Array ? idsIn(unitsOf(old)) : []) {
    const now = WriteLog.of(before).replacements!.has(idKey(id)) && ownId(id);
    if (now) WriteLog.of(doc).replacements!.add(idKey(now));
  }
  if (!(old.content instanceof Y.ContentType)) return;
  const [was, id] = [old.content.type, ownId(old.id)];
  const type = id && valueAt(doc, id);
  if (!(type instanceof Y.AbstractType)) return;
  copyTraits(was, type);
  const initial = conversions.get(was);
  if (initial) conversions.set(type, { ...initial, ...ownId(initial) });
}

/** The items that keep Yjs from undoing the write of the member `item` as it should. */
function obstaclesOf(item: Y.Item, step: Step): Units[] {
  // The concurrent writes that lost to this one stand between it and the value that it overwrote.
  const losers = [];
  let previous = item.left;
  // After a rebuild, so may this user's own writes that no step lists any more.
  const isEarlier = ({ id, parent }: Y.Item): boolean =>
    !WriteLog.of((parent as Y.Map<unknown>).doc!).hot.owns(id.client);
  for (
    ;
    previous && isEarlier(previous) && !Y.isDeleted(step.deletions, previous.lastId);
    previous = previous.left
  )
    if (isForeign(previous) || !previous.redone) losers.push(unitsOf(previous));
  if (!previous || !Y.isDeleted(step.deletions, previous.lastId)) return [];
  const wasNull = previous.content.getContent().at(-1) === null;
  return wasNull && isInUse(item) ? [{ ...previous.lastId, len: 1 }] : losers;
}

const isEditable = (type: unknown): boolean => type instanceof Y.Text || isXml(type);

function isCollection({ content }: Y.Item): boolean {
  return (
    content instanceof Y.ContentType &&
    (hasTrait(content.type, "collection") || hasTrait(content.type, "derived empty"))
  );
}

/** Whether `step` has removed the value that stood in the place of a collection's map, which no other user has written in. */
function clearsKeyOf({ left, content }: Y.Item, step: Step): boolean {
  if (!left || holdsForeign((content as Y.ContentType).type)) return false;
  return Y.isDeleted(
    left.content.getContent().at(-1) === null ? step.insertions : step.deletions,
    left.lastId,
  );
}

/** The map of a collection whose entries were all undone. It gives way when `step` takes back an earlier write of its key. */
function unusedCollection(item: Y.Item | null, step: Step): Units[] {
  return item &&
    !item.deleted &&
    isCollection(item) &&
    !Y.isDeleted(step.insertions, item.id) &&
    clearsKeyOf(item, step)
    ? [unitsOf(item)]
    : [];
}

/** The initial characters of `item`, if it is a converted string. That changed no value, and other users may be editing it. */
function initialCharacters({ content, origin }: Y.Item, step: Step): Units | undefined {
  return content instanceof Y.ContentType && origin && !Y.isDeleted(step.insertions, origin)
    ? conversions.get(content.type)
    : undefined;
}

/** The text that the string `item` was later converted to, if it still reads the same. It is undone with the string. */
function conversionOf({ content, right }: Y.Item): Units[] {
  const text =
    right?.content instanceof Y.ContentType && !right.deleted ? right.content.type : undefined;
  return text && conversions.has(text) && text.toString() === content.getContent().at(-1)
    ? [unitsOf(right!)]
    : [];
}

/** The element that `item` took the place of in `step`, through any number of replacements. */
function replacedBy(item: Y.Item, step: Step, doc: Y.Doc): Y.ID | null {
  for (let id = item.id; WriteLog.of(doc).replacements!.has(idKey(id));) {
    const holder = itemAt(doc, id);
    const origin =
      holder && (id.clock > holder.id.clock ? Y.createID(id.client, id.clock - 1) : holder.origin);
    if (!origin || !Y.isDeleted(step.deletions, origin)) break;
    if (!Y.isDeleted(step.insertions, origin)) return origin;
    id = origin;
  }
  return null;
}

function unitsOf({ id, length }: Y.Item): Units {
  return { ...id, len: length };
}

function without(all: Units[], { client, clock, len }: Units): Units[] {
  return all.flatMap((units) => {
    if (units.client !== client) return [units];
    const [end, next] = [units.clock + units.len, Math.max(units.clock, clock + len)];
    return [
      { ...units, len: Math.min(end, clock) - units.clock },
      { client, clock: next, len: end - next },
    ].filter((part) => part.len > 0);
  });
}

/** The items of `set`, split off from their neighbours. */
function itemsOf(doc: Y.Doc, set: Deletions): Y.Item[] {
  const items: Y.Item[] = [];
  Y.iterateDeletedStructs(
    openTransaction(doc)!,
    set,
    (struct) => struct instanceof Y.Item && items.push(struct),
  );
  return items;
}

/** Notes the types that a local transaction created empty, or from a string. Returns whether the transaction changed anything. */
function noteCreations({ doc, local, beforeState, afterState, deleteSet }: Y.Transaction): boolean {
  const tails = local ? tailsSince(doc, beforeState, afterState.keys()) : [];
  for (const { structs } of tails) {
    for (const item of structs) {
      const type =
        item instanceof Y.Item && item.content instanceof Y.ContentType && item.content.type;
      if (type && !type._start && type._map.size === 0) addTrait(type, "created empty");
      if (type instanceof Y.Text) noteConversion(type);
    }
  }
  return tails.length > 0 || deleteSet.clients.size > 0;
}

function noteConversion(text: Y.Text): void {
  const { left, parentSub } = text._item!;
  const old: unknown = left?.content.getContent().at(-1);
  if (parentSub === null || typeof old !== "string") return;
  const items = [];
  for (let item = text._start; item; item = item.right) items.push(item);
  // The first characters of a derived text have its client ID, and later ones have another.
  const rank = ({ id }: Y.Item): number => Number(id.client !== text._item!.id.client);
  items.sort((a, b) => rank(a) - rank(b) || a.id.clock - b.id.clock);
  const written = items
    .map(({ content }) => (content instanceof Y.ContentString ? content.str : "\ufffc"))
    .join("");
  if (written.startsWith(old))
    conversions.set(text, { ...(items[0] ?? text._item!).id, len: old.length });
}

const isOwn = (client: number, doc: Y.Doc): boolean =>
  WriteLog.of(doc).hot.owns(client) || formerClients.get(doc)?.has(client) === true;

function isForeign(item: Y.Item): boolean {
  return !isOwn(item.id.client, (item.parent as Y.Map<unknown>).doc!);
}

/** Whether `item` is a list, map or text that was created empty, and now holds another user's content. */
function isInUse({ content }: Y.Item): boolean {
  return (
    content instanceof Y.ContentType &&
    hasTrait(content.type, "created empty") &&
    holdsForeign(content.type)
  );
}

function holdsForeign(type: Y.ContentType["type"]): boolean {
  const counts = (item: Y.Item): boolean =>
    !item.deleted &&
    item.countable &&
    (isForeign(item) || (item.content instanceof Y.ContentType && holdsForeign(item.content.type)));
  for (let item = type._start; item; item = item.right) if (counts(item)) return true;
  return [...type._map.values()].some(counts);
}
