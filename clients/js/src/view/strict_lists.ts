// Rejects the writes of a view that reorder a plain list, for the syncer option `strictLists`.
// docs/internals/decisions/0127-strict-lists.md has the rules.
import type * as Y from "yjs";
import { logError, SynclineError } from "../base/error.js";
import { isScalar, isTuple } from "../document/content.js";
import { isPlain } from "../document/json.js";
import { fits, recordKey } from "../document/record_keys.js";
import { identityOf } from "./assign/base.js";
import type { ListElement } from "./assign/list_plan.js";
import type { Plan } from "./assign/plan.js";
import type { ListNode } from "./list_node.js";

export function reorderingError(pointer: string): SynclineError {
  const remedy = "use an OrderedList, or a Tree for moves between lists";
  return new SynclineError(
    400,
    "strict_lists",
    `cannot reorder a plain list at "${pointer}" with strictLists: ${remedy}`,
  );
}

/**
 * A string identifies an element only in a list where none repeats, unlike in a log or a board.
 * `read` returns the value that counts at an index, and `seen` has further ones.
 */
export function hasDistinctStrings(
  list: unknown[],
  read = (at: number): unknown => list[at],
  seen = new Set(),
): boolean {
  return list.every((_, at) => typeof read(at) !== "string" || seen.size < seen.add(read(at)).size);
}

/**
 * Whether `list[to]` may equal the old element at `from` by chance: as a point, which is a few numbers
 * without an ID, or as the number that a sliding window drops at one end and gains at the other.
 */
export function mayCoincide(list: unknown[], from: number, to: number): boolean {
  const value = list[to];
  return isScalar(value)
    ? typeof value !== "string" && Math.abs(from - to) === list.length - 1
    : isTuple(Object.values(value!)) && !recordKey(value!);
}

/**
 * The list elements that one write removes and inserts.
 * @shortKeys
 */
interface Write extends Pick<Plan, "left" | "entered"> {
  /** For a removal whose gap is being refilled: the old index of the last element that is back. */
  refilled?: number | undefined;
}

/** A move into a list that the plan creates has no `to`. */
type Move = [from: ListElement, to?: ListElement];

const isRemoval = (write?: Write): write is Write =>
  write?.entered.length === 0 || write?.refilled !== undefined;

/** Finds the latest elements that may be the same record or string as a value. */
class Elements {
  private readonly byName = new Map<unknown, ListElement>();

  /** Those in `added` were new, so only their views stand for them. */
  add(elements: ListElement[], added?: Set<Y.ID>): this {
    for (const element of elements)
      for (const name of namesOf(element.value, added?.has(element.id)))
        this.byName.set(name, element);
    return this;
  }

  like(value: unknown, onlyViews = false): ListElement[] {
    return namesOf(value, onlyViews).flatMap((name) => this.byName.get(name) ?? []);
  }
}

function namesOf(value: unknown, onlyViews = false): unknown[] {
  if (typeof value === "string" && !onlyViews) return [`"${value}`];
  return [identityOf(value), !onlyViews && isPlain(value) && recordKey(value)].filter(Boolean);
}

/** The writes to lists since the turn or transaction began. */
class Turn {
  readonly writes: Write[] = [];
  readonly left = new Elements();
  readonly entered = new Elements();
  /** The IDs of the inserted elements that are still there. */
  readonly added = new Set<Y.ID>();
}

export class StrictLists {
  private turn: Turn | null = null;
  private transaction: Y.Transaction | null = null;
  /** The result of `refill` for the plan that was checked last. */
  private refilled: number | undefined;
  private isReverting = false;

  /** `nodeFor` returns the current node of a list. */
  constructor(private readonly nodeFor: (list: object) => ListNode) {}

  /**
   * Throws if `plan` makes or completes a move. It first reverts the other half. If the write `isLate`,
   * that would shift a list under the running program, so the error is only logged. The same holds
   * if rules or a schema may reject the reverting write, which would lose the element.
   */
  check(plan: Plan, isLate: boolean, transaction: Y.Transaction | null): void {
    if (plan.explicit || this.isReverting) return;
    // A rollback would also take back the write that reverts an earlier half.
    if (transaction !== this.transaction) this.forget();
    this.transaction = transaction;
    if (plan.reordered) throw reorderingError(plan.reordered.pointer);
    const moves = this.movesOf(plan);
    this.refilled = moves[0] && this.refill(plan, moves);
    if (!moves[0] || this.refilled !== undefined) return;
    const { pointer, tree } = this.nodeFor(moves[0][0].list);
    const error = reorderingError(pointer);
    const writes = this.writesOf(new Set(moves.flat()));
    const mayFail = !transaction && (tree.writer.foresight.judges || tree.writer.object.schema);
    if (isLate || (writes[0] && mayFail)) return logError(error);
    if (writes[0]) this.forget();
    this.isReverting = true;
    try {
      this.revert(writes);
    } finally {
      this.isReverting = false;
    }
    throw error;
  }

  /** Notes a write that was made. */
  note({ left, entered, explicit }: Plan): void {
    if (explicit || this.isReverting || left.length + entered.length === 0) return;
    if (!this.turn) queueMicrotask(() => this.forget());
    const turn = (this.turn ??= new Turn());
    if (this.refilled === undefined || !turn.writes[0]) turn.writes.push({ left, entered: [] });
    const write = turn.writes.at(-1)!;
    write.refilled = this.refilled;
    for (const element of entered) write.entered.push(element);
    turn.left.add(left, turn.added);
    turn.entered.add(entered);
    for (const { id } of left) turn.added.delete(id);
    for (const { id } of entered) turn.added.add(id);
  }

  /** Ends the edit. A later write completes no move that it began. */
  forget(): void {
    this.turn = null;
  }

  /** If `moves` only put elements back in order where the last write removed them, returns its new `refilled`. */
  private refill({ left, entered }: Plan, moves: Move[]): number | undefined {
    const gap = this.turn?.writes.at(-1);
    if (!isRemoval(gap) || !gap.left[0] || left[0]) return;
    const { list, index } = gap.left[0];
    let last = gap.refilled ?? 0;
    const isInOrder =
      entered.every((to, n) => to.list === list && to.index === index + gap.entered.length + n) &&
      moves.every(
        ([from, to]) => to && gap.left[from.index - index] === from && last <= (last = from.index),
      );
    return isInOrder ? last : undefined;
  }

  private movesOf({ left, entered, kinds }: Plan): Move[] {
    const { turn } = this;
    const leaving = new Elements().add(left);
    const sourcesOf = (value: unknown): ListElement[] => turn?.left.like(value) ?? [];
    const pairs: [ListElement, ListElement][] = [];
    for (const to of entered) {
      // Within one list, the plan has already paired what it can.
      for (const from of leaving.like(to.value))
        if (from.list !== to.list || isSameView(from.value, to.value)) pairs.push([from, to]);
      for (const from of sourcesOf(to.value)) pairs.push([from, to]);
    }
    const leavingIds = new Set(left.map(({ id }) => id));
    // After `copyWithin`, the copies are directly before the originals that are cut off.
    const isShifted = (from: ListElement, to: ListElement): boolean =>
      !entered[0] && this.nodeFor(from.list).ids[from.index - left.length] === to.id;
    for (const from of left)
      for (const to of turn?.entered.like(from.value, turn.added.has(from.id)) ?? [])
        if (turn!.added.has(to.id) && !leavingIds.has(to.id) && !isShifted(from, to))
          pairs.push([from, to]);
    const intoNewLists = kinds.listed.flatMap((value) =>
      [...leaving.like(value), ...sourcesOf(value)].filter((from) =>
        isSameRecord(from.value, value),
      ),
    );
    return [
      ...pairs.filter(([from, to]) => this.isMove(from, to)),
      ...intoNewLists.map((from): [ListElement] => [from]),
    ].filter((halves) => halves.every(({ list }) => !list._item?.deleted));
  }

  private isMove(from: ListElement, to: ListElement): boolean {
    if (typeof from.value !== "string") return isSameRecord(from.value, to.value);
    if (from.replaces || to.replaces || (from.list === to.list && from.index === to.index))
      return false;
    const { target, ids } = this.nodeFor(from.list);
    const other = (at: number): unknown => ids[at] !== from.id && ids[at] !== to.id && target[at];
    return hasDistinctStrings(target, other, new Set([from.value]));
  }

  /** A program may take several elements out before it inserts the first, so the removals around `halves` are reverted too. */
  private writesOf(halves: Set<unknown>): Write[] {
    const writes = this.turn?.writes ?? [];
    const isHalf = ({ left, entered }: Write): boolean =>
      [...left, ...entered].some((each) => halves.has(each));
    let first = writes.findIndex(isHalf);
    if (first < 0) return [];
    const tookOut = isRemoval(writes[first]);
    while (
      tookOut &&
      isRemoval(writes[first - 1]) &&
      writes[first - 1]!.left[0]!.list === writes[first]!.left[0]!.list
    )
      --first;
    return writes.slice(first).filter((write) => isHalf(write) || (tookOut && isRemoval(write)));
  }

  private revert(writes: Write[]): void {
    for (const { left, entered } of writes.reverse()) {
      for (const { list, id } of entered) {
        const index = this.nodeFor(list).ids.indexOf(id);
        if (index >= 0) this.nodeFor(list).spliceBy(() => ({ index, count: 1, items: [] }));
      }
      for (const { list, id, index, value } of left) {
        const node = this.nodeFor(list);
        const at = Math.min(index, node.target.length);
        node.spliceBy(() => ({ index: at, count: 0, items: [value] }));
        if (node.type) node.tree.log.moves.copied(id, node.ids[at]!);
      }
    }
  }
}

function isSameView(old: unknown, given: unknown): boolean {
  return typeof old === "object" && identityOf(old) === identityOf(given);
}

/** The two must have a name in common. */
function isSameRecord(old: unknown, given: unknown): boolean {
  return isSameView(old, given) || fits(given as object, old as object);
}
