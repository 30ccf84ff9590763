// Yjs's undo manager, changed where an undo would lose a value that the user did not write.
//
// Yjs restores no item that a step lists among its insertions, and ignores such an item when it checks
// for later writes. Before a step is undone, this class therefore adds items to that list.
import * as Y from "yjs";
import { HotKeys } from "../hot_keys.js";
import { createdEmpty } from "../json.js";
import { itemAt, tailsSince } from "../updates.js";
import type { Deletions } from "../updates.js";

type Step = Y.UndoManager["undoStack"][number];

export class SharedUndoManager extends Y.UndoManager {
  constructor(data: Y.Map<unknown>) {
    super(data, { captureTransaction: noteCreations, deleteFilter: (item) => !isInUse(item) });
  }

  override undo(): Step | null {
    this.undoStack.forEach((step) => this.amend(step));
    return super.undo();
  }

  override redo(): Step | null {
    this.redoStack.forEach((step) => this.amend(step));
    return super.redo();
  }

  private amend(step: Step): void {
    const { doc } = this;
    const skipped: Deletions[] = [];
    const skip = ({ client, clock }: Y.ID, len: number): unknown => skipped.push({ clients: new Map([[client, [{ clock, len }]]]) });
    for (const item of itemsOf(doc, step.deletions)) {
      // A concurrent write into a removed map was deleted on arrival. It must not keep the member from being restored.
      const holder = (item.parent as Y.Map<unknown>)._item;
      if (item.parentSub === null || !holder || !Y.isDeleted(step.deletions, holder.id)) continue;
      for (let next = item.right; next && !Y.isDeleted(step.deletions, next.id); next = next.right) skip(next.id, next.length);
    }
    for (const item of itemsOf(doc, step.insertions)) {
      if (isForeign(item)) continue;
      if (item.parentSub === null) {
        // Restoring an element whose replacement was replaced in turn would make the list longer.
        for (const id of replacedBy(item, step)) if (this.wasDeletedByOthers(item)) skip(id, 1);
        continue;
      }
      // The concurrent writes that lost to this one stand between it and the value that it overwrote.
      const losers = [];
      let previous = item.left;
      for (; previous && isForeign(previous) && !Y.isDeleted(step.deletions, previous.lastId); previous = previous.left) losers.push(previous);
      if (!previous || !Y.isDeleted(step.deletions, previous.lastId)) continue;
      for (const { id, length } of losers) skip(id, length);
      if (isInUse(item) && previous.content.getContent().at(-1) === null) skip(previous.lastId, 1);
    }
    if (skipped.length > 0) step.insertions = Y.mergeDeleteSets([step.insertions, ...skipped]);
  }

  /** This manager keeps what its own steps delete, so other deletions have left no content or no such step. */
  private wasDeletedByOthers(inserted: Y.Item): boolean {
    let item = inserted;
    while (item.redone) item = itemAt(this.doc, item.redone)!;
    return item.deleted && ![...this.undoStack, ...this.redoStack].some(({ deletions }) => Y.isDeleted(deletions, item.lastId));
  }
}

/** The element that `item` took the place of in `step`, through any number of replacements. */
function replacedBy(item: Y.Item, step: Step): Y.ID[] {
  const doc = (item.parent as Y.Array<unknown>).doc!;
  if (!(item.parent instanceof Y.Array)) return [];
  for (let { origin } = item; origin && Y.isDeleted(step.deletions, origin); origin = itemAt(doc, origin)?.origin ?? null) {
    if (!Y.isDeleted(step.insertions, origin)) return [origin];
  }
  return [];
}

function* itemsOf(doc: Y.Doc, { clients }: Deletions): Iterable<Y.Item> {
  for (const [client, ranges] of clients) {
    const structs = doc.store.clients.get(client)!;
    for (const { clock, len } of ranges) {
      for (let at = Y.findIndexSS(structs, clock); at < structs.length && structs[at]!.id.clock < clock + len; ++at) {
        const struct = structs[at];
        if (struct instanceof Y.Item) yield struct;
      }
    }
  }
}

/** Notes the types that a local transaction created empty. Returns whether the transaction changed anything. */
function noteCreations({ doc, local, beforeState, afterState, deleteSet }: Y.Transaction): boolean {
  const tails = local ? tailsSince(doc, beforeState, afterState.keys()) : [];
  for (const { structs } of tails) {
    for (const item of structs) {
      const type = item instanceof Y.Item && item.content instanceof Y.ContentType && item.content.type;
      if (type && !type._start && type._map.size === 0) createdEmpty.add(type);
    }
  }
  return tails.length > 0 || deleteSet.clients.size > 0;
}

function isForeign(item: Y.Item): boolean {
  return !HotKeys.of((item.parent as Y.Map<unknown>).doc!).owns(item.id.client);
}

/** Whether `item` is a list, map or text that was created empty, and now holds another user's content. */
function isInUse({ content }: Y.Item): boolean {
  return content instanceof Y.ContentType && createdEmpty.has(content.type) && holdsForeign(content.type);
}

function holdsForeign(type: Y.ContentType["type"]): boolean {
  const counts = (item: Y.Item): boolean =>
    !item.deleted && item.countable && (isForeign(item) || (item.content instanceof Y.ContentType && holdsForeign(item.content.type)));
  for (let item = type._start; item; item = item.right) if (counts(item)) return true;
  return [...type._map.values()].some(counts);
}
