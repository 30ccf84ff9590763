// Index writes that move the elements of a list: a swap, or a native method that was called through
// Array.prototype, as lodash and Vue do. Written one by one, they would replace every element that
// they shift. So they change only the view at first, and then reach the document as one edit.
import { removalAndInsertion } from "../document/changes.js";
import type { ChangeSplice } from "../document/changes.js";
import { toPlain } from "../document/json.js";
import { unpaired } from "../document/sequence.js";
import { openTransaction } from "../document/transactions.js";
import type { ListSplice } from "./assign/list_plan.js";
import type { ListNode } from "./list_node.js";
import { nodeOf } from "./node.js";
import { arrayIndex } from "./observe/records.js";
import { hasDistinctStrings } from "./strict_lists.js";

const HOLE = Symbol("hole");

/** The latest reads of one list in this turn. They show where an assigned scalar comes from. */
class Reads {
  /** The key of the last `in` test. Native methods make one before they read an element. */
  probed: string | symbol = "";
  last: string | symbol = "";
  previous: string | symbol = "";
  private node: ListNode | null = null;
  private expiring = false;

  of(node: ListNode): this {
    if (this.node === node) return this;
    this.clear();
    this.node = node;
    if (!this.expiring) queueMicrotask(this.expire);
    this.expiring = true;
    return this;
  }

  note(key: string | symbol): void {
    if (key === this.last) return;
    this.previous = this.last;
    this.last = key;
  }

  /** Whether `list[key] = value` looks like the first step of a move. */
  moves(node: ListNode, key: string, value: unknown): boolean {
    if (typeof value === "object" && value !== null)
      return nodeOf(value)?.parent === node && node.target[key as never] !== value;
    if (this.node !== node || value === undefined) return false;
    const { target } = node;
    const from = (source: string | symbol): boolean =>
      source !== key && arrayIndex(source) >= 0 && Object.is(target[source as never], value);
    if (from(this.probed)) return true;
    if (Object.is(target[key as never], value)) return false;
    if ((this.last === key && from(this.previous)) || (this.previous === key && from(this.last)))
      return true;
    // The native sort reads every element before it writes.
    return (
      this.probed === String(target.length - 1) &&
      target.includes(value) &&
      new Set(target).size === target.length
    );
  }

  clear(): void {
    this.node = null;
    this.probed = this.last = this.previous = "";
  }

  private readonly expire = (): void => {
    this.expiring = false;
    this.clear();
  };
}

export const reads = new Reads();

export class Reordering {
  /** The records that the writes would have caused one by one, if `changed` events are computed. */
  private readonly script: ChangeSplice[] | null;
  private readonly length: number;
  /** Whether a native method is running. A swap ends with its second write. */
  private readonly native: boolean;
  /** By written index: the value that the document has there. */
  private readonly old = new Map<number, unknown>();
  /** By written index: the index that its value has in the document, or -1. */
  private readonly origins = new Map<number, number>();
  /** The origins of the values that were overwritten. */
  private readonly displaced = new Map<unknown, number>();
  /** Whether the last write has put back an overwritten value, other than a number. */
  private hasReturned = false;

  constructor(readonly node: ListNode) {
    const { tree } = node;
    tree.writer.requireWriter();
    this.length = node.target.length;
    this.native = reads.of(node).probed !== "";
    this.script = tree.writer.reporting() && !openTransaction(node.type!.doc!) ? [] : null;
    tree.reordering = this;
    queueMicrotask(() => tree.reordering === this && tree.settle());
  }

  /** Whether a swap is complete. With strict lists, any cycle is, so that its write throws. */
  get complete(): boolean {
    if (this.node.tree.strict && this.hasReturned && this.isPermutation()) return true;
    return !this.native && this.origins.size === 2 && this.isPermutation();
  }

  /** Whether `value` can be written without a conversion. */
  accepts(value: unknown): boolean {
    return (
      value === null ||
      ["string", "number", "boolean"].includes(typeof value) ||
      nodeOf(value)?.parent === this.node
    );
  }

  /** Whether the view at `index` is also still at its old index, so that it has to become a copy. */
  isShared(index: number): boolean {
    const origin = this.origins.get(index) ?? -1;
    return origin >= 0 && origin !== index && this.node.target[origin] === this.node.target[index];
  }

  /** Notes a write to the view, before it is made. `value` is undefined for a deletion. */
  writing(index: number, value: unknown): void {
    const { target } = this.node;
    const origin = value === undefined ? -1 : this.originOf(value, index);
    if (this.script && !Object.is(target[index], value)) {
      const inserted = [
        ...new Array(Math.max(0, index - target.length)).fill(null),
        toPlain(value ?? null, "", true),
      ];
      this.script.push(
        ...removalAndInsertion({
          index: Math.min(index, target.length),
          removed: Number(index < target.length),
          inserted,
        }),
      );
    }
    this.save(index);
    this.hasReturned = typeof value !== "number" && origin !== index && this.origins.has(origin);
    this.origins.set(index, origin);
  }

  /** Notes a change of the length, before it is made. */
  resizing(length: number): void {
    const { target } = this.node;
    const inserted = new Array(Math.max(0, length - target.length)).fill(null);
    this.script?.push(
      ...removalAndInsertion({
        index: Math.min(length, target.length),
        removed: Math.max(0, target.length - length),
        inserted,
      }),
    );
    for (let index = length; index < target.length; ++index) {
      this.save(index);
      this.origins.set(index, -1);
    }
  }

  /** Writes the net change to the document. */
  settle(): void {
    const { node } = this;
    const { target } = node;
    node.tree.reordering = null;
    reads.clear();
    const splices = this.splices();
    target.length = this.length;
    for (const [index, value] of this.old) {
      if (value === HOLE) Reflect.deleteProperty(target, index);
      else target[index] = value;
    }
    node.reordered(splices, this.script);
  }

  private save(index: number): void {
    const { target } = this.node;
    this.displaced.set(target[index], this.originAt(index));
    if (!this.old.has(index))
      this.old.set(index, index < this.length && index in target ? target[index] : HOLE);
  }

  private originAt(index: number): number {
    return this.origins.get(index) ?? (index < this.length ? index : -1);
  }

  private originOf(value: unknown, to: number): number {
    const { target } = this.node;
    const { probed, last, previous } = reads.of(this.node);
    const read = [probed, last, previous]
      .map(arrayIndex)
      .find(
        (index) =>
          index >= 0 && index !== to && !this.origins.has(index) && Object.is(target[index], value),
      );
    if (read !== undefined) return this.originAt(read);
    if (Object.is(target[to], value)) return this.originAt(to);
    const found = this.displaced.get(value);
    if (found !== undefined) return found;
    const index = this.native || nodeOf(value) ? target.indexOf(value) : -1;
    return index < 0 ? -1 : this.originAt(index);
  }

  private isPermutation(): boolean {
    const sources = new Set(this.origins.values());
    return (
      sources.size === this.origins.size && [...sources].every((index) => this.origins.has(index))
    );
  }

  /** Whether the written values may equal other elements by chance, as in a position or a board. */
  private writesCells(): boolean {
    const old = [...this.old.values()];
    if (old.some((value) => nodeOf(value))) return false;
    const { target } = this.node;
    const before = (at: number): unknown => (this.old.has(at) ? this.old.get(at) : target[at]);
    return !old.some((value) => typeof value === "string") || !hasDistinctStrings(target, before);
  }

  /** One splice if the length has changed, and otherwise one for each run of written indexes. */
  private splices(): ListSplice[] {
    const { target } = this.node;
    const written = [...this.origins.keys()].sort((a, b) => a - b);
    const splice = (index: number, oldEnd: number, end: number): ListSplice => {
      const known = unpaired(end - index);
      const taken = new Set<number>();
      // Of two places with the same element, the written one is where it has moved to. A lone write makes a copy.
      for (const isWritten of this.native || written.length > 1 ? [true, false] : [false, true]) {
        for (let at = index; at < end; ++at) {
          const origin = this.originAt(at);
          if (
            this.origins.has(at) === isWritten &&
            origin >= index &&
            origin < oldEnd &&
            taken.size < taken.add(origin).size
          )
            known[at - index] = origin - index;
        }
      }
      return { index, count: oldEnd - index, items: target.slice(index, end), known, moves };
    };
    const moves = this.isPermutation();
    if (target.length !== this.length) {
      const start = [...written, ...this.origins.values()].reduce(
        (least, index) => (index < 0 ? least : Math.min(least, index)),
        Math.min(this.length, target.length),
      );
      return [splice(start, this.length, target.length)];
    }
    const splices: ListSplice[] = [];
    for (const index of written.filter(
      (each) => each < this.length && !this.origins.has(each - 1),
    )) {
      let end = index;
      while (end < this.length && this.origins.has(end)) ++end;
      splices.push(splice(index, end, end));
    }
    if (this.node.tree.strict && this.writesCells())
      return splices.map(({ index, count, items }) => ({
        index,
        count,
        items,
        known: unpaired(count),
        exact: "mapped",
      }));
    return splices;
  }
}
