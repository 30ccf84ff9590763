// Finds indexes and changes in the lists and texts of a document, without walking them from the start.
// docs/internals/decisions/0114-cost-follows-the-change.md explains the design.
import * as Y from "yjs";
import { valueIn } from "../base/maps.js";
import { itemsAround } from "./live_items.js";
import { clientsOf } from "./single_writes.js";
import { firstEndingAfter, itemAt, tailsSince } from "./updates.js";

type Sequence = Pick<Y.AbstractType<unknown>, "doc" | "_item" | "_start" | "_length">;
/** The indexes of some live items. */
type Landmarks = Map<Y.Item, { index: number }>;

/** One item that a transaction has inserted or removed. */
export interface Step {
  /** Assumes that the earlier steps were made. */
  index: number;
  removed: number;
  inserted: unknown[] | string;
  id: Y.ID;
}

/** A text, and its parts on both sides of the last edit. Typing on from there copies neither. */
interface CachedText {
  whole: string;
  head: string;
  tail: string;
}

/** Items between two landmarks. Fewer make a search shorter, but each edit shifts all landmarks. */
const SPACING = 48;

const followed = new WeakSet<Y.Doc>();
/**
 * What is known about a sequence after its last finished transaction.
 * @shortKeys
 */
const caches = new WeakMap<Sequence, { landmarks: Landmarks; text?: CachedText | undefined }>();
/** The key of `transaction.meta` for its steps, by sequence. */
const STEPS = Symbol("steps");

const sizeOf = (item: Y.Item): number => (item.countable && !item.deleted ? item.length : 0);
const contentOf = ({ content }: Y.Item): Step["inserted"] =>
  content instanceof Y.ContentString ? content.str : content.getContent();
const charactersOf = (content: Step["inserted"]): string =>
  typeof content === "string" ? content : "\ufffc".repeat(content.length);
const isNew = (item: Y.Item | null, { beforeState }: Y.Transaction): boolean =>
  !!item && item.id.clock >= (beforeState.get(item.id.client) ?? 0);

/** Whether a view shows `value` as a string. */
export function isText(value: unknown): value is Y.Text {
  return value instanceof Y.Text && !(value instanceof Y.XmlText);
}

/** Whether `transaction` may have cut a character in two. Yjs then overwrites both halves. */
export function cutsCharacter(transaction: Y.Transaction): boolean {
  return secondHalves(transaction).length > 0;
}

/** The indexes, in order, of the halves that `transaction` has overwritten in `text`, unless it has also inserted or removed them. */
export function halvesIn(text: Sequence, transaction: Y.Transaction): number[] {
  const indexes = new Set<number>();
  for (const { id, parent } of secondHalves(transaction)) {
    if (parent !== text) continue;
    const halves = [id.clock - 1, id.clock].map((clock) => {
      const item = itemAt(transaction.doc, Y.createID(id.client, clock))!;
      return { item, offset: clock - item.id.clock };
    });
    if (halves.some(({ item, offset }) => contentOf(item)[offset] !== "\ufffd")) continue;
    for (const { item, offset } of halves)
      if (!item.deleted && !isNew(item, transaction)) indexes.add(indexerOf(text)(item) + offset);
  }
  return [...indexes].sort((a, b) => a - b);
}

function secondHalves({ _mergeStructs: cuts }: Y.Transaction): Y.Item[] {
  return (cuts as Y.Item[]).filter(
    ({ content }) => content instanceof Y.ContentString && content.str.startsWith("\ufffd"),
  );
}

/** Keeps caches for `doc` from now on. Call it before adding a listener that reads them. */
export function followSequences(doc: Y.Doc): void {
  followed.add(doc);
  doc.on("beforeObserverCalls", advance);
}

/** A text as its splices count it: an embed is one unit, U+FFFC. */
export function units(text: Y.Text): string {
  const cache = text._start?.right && isCurrent(text) ? cacheOf(text) : null;
  if (cache?.text) return cache.text.whole;
  let whole = "";
  for (let item = text._start; item; item = item.right)
    if (sizeOf(item) > 0) whole += charactersOf(contentOf(item));
  if (cache) cache.text = { whole, head: "", tail: whole };
  return whole;
}

/** Returns a function that finds the index of an item, until `sequence` changes. */
export function indexerOf(sequence: Sequence): (item: Y.Item) => number {
  const landmarks = isCurrent(sequence) ? cacheOf(sequence).landmarks : new Map();
  return (item) => locate(item, sequence._length, sizeOf, landmarks);
}

/** What `transaction` has done to `sequence`, in order. Valid until its observers have run. */
export function stepsOf(sequence: Sequence, transaction: Y.Transaction): Step[] {
  const steps: Step[] | undefined = isCurrent(sequence)
    ? transaction.meta.get(STEPS)?.get(sequence)
    : undefined;
  return steps ?? findSteps(sequence, changedItems(transaction).get(sequence), new Map());
}

function cacheOf(sequence: Sequence): NonNullable<ReturnType<typeof caches.get>> {
  return valueIn(caches, sequence, () => ({ landmarks: new Map() }));
}

/** Whether the cache has seen all changes of `sequence`, but for those of `except`. Yjs lists none for a new or deleted type. */
function isCurrent(sequence: Sequence, except?: Y.Transaction): boolean {
  const { doc, _item: item } = sequence;
  const isSeen = (each: Y.Transaction): boolean =>
    !isNew(item, each) &&
    (!each.changed.has(sequence as never) ||
      (except ? each === except : each.meta.get(STEPS)?.has(sequence)));
  return followed.has(doc!) && !item?.deleted && doc!._transactionCleanups.every(isSeen);
}

/** Brings the caches to the end of `transaction`. An observer's write to the same sequence blurs where that is. */
function advance(transaction: Y.Transaction): void {
  let items;
  for (const sequence of transaction.changed.keys() as Iterable<Sequence>) {
    if (sequence instanceof Y.Map) continue;
    if (!(sequence instanceof Y.Array || isText(sequence)) || !isCurrent(sequence, transaction)) {
      caches.delete(sequence);
      continue;
    }
    if (!items) transaction.meta.set(STEPS, new Map());
    items ??= changedItems(transaction);
    const cache = cacheOf(sequence);
    const steps = findSteps(sequence, items.get(sequence), cache.landmarks);
    transaction.meta.get(STEPS).set(sequence, steps);
    cache.text &&= cutsCharacter(transaction) ? undefined : patched(cache.text, steps);
  }
}

function patched({ whole, head, tail }: CachedText, steps: Step[]): CachedText {
  if (steps[0] && steps[0].index < head.length) [head, tail] = ["", whole];
  for (const { index, removed, inserted } of steps) {
    const kept = index - head.length;
    head += tail.slice(0, kept) + charactersOf(inserted);
    tail = tail.slice(kept + removed);
  }
  return { whole: head + tail, head, tail };
}

/** By sequence: the new items that are live, and the old ones that `transaction` has deleted. */
function changedItems(transaction: Y.Transaction): Map<unknown, Set<Y.Item>> {
  const { doc, beforeState, deleteSet, changed } = transaction;
  const found = new Map<unknown, Set<Y.Item>>();
  const note = (item: Y.Item | Y.GC): void => {
    if (
      !(item instanceof Y.Item) ||
      item.parentSub !== null ||
      !item.countable ||
      !changed.has(item.parent as never)
    )
      return;
    if (item.deleted !== isNew(item, transaction))
      found.set(item.parent, (found.get(item.parent) ?? new Set<Y.Item>()).add(item));
  };
  Y.iterateDeletedStructs(transaction, deleteSet, note);
  for (const { structs } of tailsSince(doc, beforeState, clientsOf(transaction)))
    for (const struct of structs) if (!struct.deleted) note(struct);
  return found;
}

/** Orders the changed `items`. `landmarks` has indexes from before the change, which this updates. */
function findSteps(
  sequence: Sequence,
  items: Set<Y.Item> | undefined,
  landmarks: Landmarks,
): Step[] {
  if (!items) return [];
  const oldSizeOf = (item: Y.Item): number =>
    items.has(item) ? item.length - sizeOf(item) : sizeOf(item);
  let oldLength = sequence._length;
  for (const item of items) oldLength += item.deleted ? item.length : -item.length;
  const indexes = new Map<Y.Item, number>();
  const groups = new Map<number, Y.Item[]>();
  for (const item of items) {
    const index = locate(item, oldLength, oldSizeOf, landmarks, indexes);
    indexes.set(item, index);
    if (!groups.get(index)?.push(item)) groups.set(index, [item]);
  }
  const steps: Step[] = [];
  const oldRanges: { clock: number; len: number; shift: number }[] = [];
  let shift = 0;
  for (const clock of groups.size > 1 ? [...groups.keys()].sort((a, b) => a - b) : groups.keys()) {
    const group = groups.get(clock)!;
    for (const item of group.length > 1
      ? itemsAround(group[0]!, group.length, (each) => Number(indexes.get(each) === clock))
      : group) {
      const removed = oldSizeOf(item);
      steps.push({
        index: clock + shift,
        removed,
        inserted: removed > 0 ? [] : contentOf(item),
        id: item.id,
      });
      oldRanges.push({ clock, len: removed, shift });
      shift += sizeOf(item) - removed;
    }
  }
  if (oldRanges[0]!.clock === oldLength) return steps;
  landmarks.forEach((landmark, item) => {
    const next = oldRanges[firstEndingAfter(oldRanges, landmark.index)];
    if (next && next.clock <= landmark.index) landmarks.delete(item);
    else landmark.index += next?.shift ?? shift;
  });
  return steps;
}

/** Walks both ways from `item`, up to an end, a landmark or one of `known`. A long walk leaves landmarks. */
function locate(
  item: Y.Item,
  length: number,
  size: (item: Y.Item) => number,
  landmarks: Landmarks,
  known?: Map<Y.Item, number>,
): number {
  const passed: [Y.Item, number][] = [];
  const due = [0, 0];
  let walked = 0;
  const visit = (
    other: Y.Item,
    isLive: boolean,
    offset: number,
    side: number,
  ): number | undefined => {
    const index = known?.get(other) ?? (isLive ? landmarks.get(other)?.index : undefined);
    if (index !== undefined) return index - offset;
    if (isLive && walked >= due[side]!) {
      passed.push([other, offset]);
      due[side] = walked + SPACING;
    }
    return undefined;
  };
  let index;
  for (
    let left = item.left, right: Y.Item | null = item, before = 0, after = 0;
    index === undefined;
    ++walked
  ) {
    if (!left || !right || before + after === length) index = left ? length - after : before;
    else {
      const leftSize = size(left);
      const rightSize = size(right);
      before += leftSize;
      index = visit(left, leftSize > 0, -before, 0) ?? visit(right, rightSize > 0, after, 1);
      after += rightSize;
      left = left.left;
      right = right.right;
    }
  }
  if (walked <= SPACING) return index;
  // Items that Yjs has merged away stay behind as landmarks.
  if (landmarks.size > length) landmarks.clear();
  for (const [other, offset] of passed) landmarks.set(other, { index: index + offset });
  return index;
}
