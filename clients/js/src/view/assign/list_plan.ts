// Plans the edits that turn a range of a list into the assigned elements.
import * as Y from "yjs";
import { areDistinct, equal, isScalar, isTuple } from "../../document/content.js";
import { isText } from "../../document/difference.js";
import { element, isContainer } from "../../document/json.js";
import { forEachGap, longestChain, unpaired } from "../../document/sequence.js";
import type { Pairing } from "../../document/sequence.js";
import type { ListEdit } from "../../writing/list_edits.js";
import { identityOf, pairByIdentity } from "./base.js";
import { isRedrawn } from "./grids.js";
import { isXml, modelsForElement, open, SIBLINGS_MAX } from "./kinds.js";
import { matchLists } from "./match.js";
import type { Plan } from "./plan.js";
import type { ListNode } from "../list_node.js";
import { nodeOf } from "../node.js";
import type { Splice } from "../observe/splices.js";
import { mayCoincide } from "../strict_lists.js";

/** How many elements on each side of a range count when keys and distinctive values are determined. */
const NEIGHBOURS_MAX = 8;

/** A longer run of new numbers is written as one item. An item for each would make Yjs's merging quadratic. */
const EXCHANGED_MAX = 1000;

/** @shortKeys */
export interface ListSplice extends Splice {
  /** The pairs that are known beforehand, relative to `index`. */
  known?: Pairing;
  /** By item: the snapshot that it was derived from. */
  bases?: unknown[];
  /** The items are elements of the list that change their places. */
  moves?: boolean;
  /** The splice stands for an assignment of the whole list. */
  all?: boolean;
  /** `known` has all pairs. After a filter, no new element replaces an old one. */
  exact?: "filtered" | "mapped";
  /** Strict lists do not apply. */
  isExempt?: boolean;
}

/** An element that a splice removes or inserts, and has not paired with another of its own. */
export interface ListElement {
  list: Y.Array<unknown>;
  id: Y.ID;
  index: number;
  /** As the view shows it, or as it was given. */
  value: unknown;
  /** As in a ListEdit. */
  replaces: boolean;
}

export class ListPlan {
  /** The IDs and stored values of the new elements. An ID is valid once the edits are made. */
  readonly ids: Y.ID[] = [];
  readonly shared: unknown[] = [];
  readonly edits: ListEdit[] = [];

  private readonly sources: Pairing;
  private readonly paired: Uint8Array;
  private readonly isPermutation: boolean;
  private readonly isStrict: boolean;
  private isDistinct: boolean | undefined;
  /** Whether the new elements are new versions of the points at their indexes. */
  private isRedrawn = false;

  constructor(
    private readonly plan: Plan,
    private readonly node: ListNode,
    private readonly splice: ListSplice,
    private readonly at: string,
  ) {
    const { count, items } = splice;
    this.sources =
      count === 0 || items.length === 0 || plan.explicit ? unpaired(items.length) : this.match();
    this.isStrict = !!node.tree.strict && !plan.isExempt && !splice.isExempt && !this.isRedrawn;
    this.paired = new Uint8Array(count);
    for (const from of this.sources) if (from >= 0) this.paired[from] = 1;
    this.isPermutation = !plan.explicit && count === items.length && !this.sources.includes(-1);
    this.noteRemoved();
    const chain = plan.explicit ? unpaired(items.length) : this.chain();
    for (let from = 0, to = 0, end = 0; end <= items.length; ++end) {
      const source = chain[end] ?? count;
      if (source < 0) continue;
      if (source - from === end - to && (from === source || this.isExchanged(to, end)))
        while (to < end) this.exchange(from++, to++);
      else this.fillGap(from, source, to, end);
      if (end < items.length) this.change(source, end);
      [from, to] = [source + 1, end + 1];
    }
  }

  get given(): unknown[] {
    return this.splice.items;
  }

  private noteRemoved(): void {
    const { node, paired } = this;
    const { index, count } = this.splice;
    for (let from = 0; from < count; ++from) {
      const old = nodeOf(node.target[index + from]);
      if (old?.json) old.element = { doc: node.type!.doc!, id: { ...node.ids[index + from]! } };
      if (old && !paired[from]) this.plan.removed.push(old);
    }
  }

  private match(): Pairing {
    const { node } = this;
    const { index, count, items } = this.splice;
    const old = node.target.slice(index, index + count);
    const known = this.splice.known ?? pairByIdentity(old, items);
    if (known.every((from) => from >= 0)) return known;
    if (this.splice.exact) {
      const { target } = node;
      const after = target.slice(0, index).concat(items, target.slice(index + count));
      this.isRedrawn = isRedrawn(target, after, open);
      return known;
    }
    let sources;
    if (this.splice.all)
      ({ sources, isRedrawn: this.isRedrawn } = this.plan.wholeLists.match(
        node,
        old,
        items,
        known,
      ));
    else sources = this.matchRange(old, known);
    // Another element of this list is another record, however similar it is.
    return sources.map((from, to) => (known[to]! < 0 && this.isSibling(items[to]) ? -1 : from));
  }

  /** Matches a part of the list as if its neighbours were assigned too. */
  private matchRange(old: unknown[], known: Pairing): Pairing {
    const { node } = this;
    const { index, count, items } = this.splice;
    const reach = items.every(isScalar) ? 0 : NEIGHBOURS_MAX;
    const [left, right] = [
      node.target.slice(Math.max(0, index - reach), index),
      node.target.slice(index + count, index + count + reach),
    ];
    const [before, after] = [left.concat(old, right), left.concat(items, right)];
    const pairs = unpaired(after.length);
    for (let to = 0; to < left.length; ++to) pairs[to] = to;
    known.forEach((from, to) => from >= 0 && (pairs[left.length + to] = left.length + from));
    for (let back = 1; back <= right.length; ++back)
      pairs[after.length - back] = before.length - back;
    return matchLists(before, after, open, pairs)
      .subarray(left.length, left.length + items.length)
      .map((from) => (from < 0 ? -1 : from - left.length));
  }

  /** The pairs that stay in place. Plain values that change are rewritten anyway, so they only fill the gaps. */
  private chain(): Pairing {
    const { node, sources } = this;
    const { index, count, items } = this.splice;
    const isRewritten = (from: number, to: number): boolean =>
      !!nodeOf(node.target[index + from])?.json &&
      !equal(node.target[index + from], items[to], open);
    const chain = longestChain(
      sources.map((from, to) => (from >= 0 && isRewritten(from, to) ? -1 : from)),
    );
    forEachGap(chain, count, (from, fromEnd, to, toEnd) => {
      chain.set(
        longestChain(
          sources
            .slice(to, toEnd)
            .map((source) => (source >= from && source < fromEnd ? source : -1)),
        ),
        to,
      );
    });
    return chain;
  }

  private isSibling(item: unknown): boolean {
    const view = nodeOf(item);
    return view !== undefined && (view.parent ?? view.former?.parent)?.lastType === this.node.type;
  }

  /** Whether the items of a gap that keeps its length replace the old elements one by one. */
  private isExchanged(to: number, end: number): boolean {
    const { moves, exact, items } = this.splice;
    return (
      !moves &&
      exact !== "filtered" &&
      (end - to <= EXCHANGED_MAX || items.slice(to, end).some((item) => typeof item !== "number"))
    );
  }

  /** Changes an element that stays. */
  private change(from: number, to: number): void {
    const { node, splice } = this;
    const index = splice.index + from;
    const stored = node.stored(index);
    const shared = this.plan.value(
      stored,
      node.target[index] ?? null,
      this.item(to),
      this.pathOf(to),
      splice.bases?.[to],
    );
    if (!Object.is(shared, stored))
      return this.edit(from, from + 1, [element(shared, this.pathOf(to))], true);
    this.ids.push(node.ids[index]!);
    this.shared.push(stored);
  }

  /** Puts one element in the place of another. */
  private exchange(from: number, to: number): void {
    const { node, splice } = this;
    const [item, index] = [splice.items[to], splice.index + from];
    const unrelated = !splice.moves && !this.paired[from] && this.sources[to]! < 0;
    const single = !splice.all && splice.count === 1 && !this.isSibling(item);
    const replaces =
      unrelated && (single || this.isRedrawn || (isScalar(item) && isScalar(node.target[index])));
    const overText =
      replaces &&
      !this.plan.explicit &&
      typeof item === "string" &&
      (isText(node.stored(index)) || isXml(node.stored(index)));
    if (overText) this.change(from, to);
    else
      this.insert(
        from,
        from + 1,
        to,
        to + 1,
        () => this.siblings(index),
        replaces || (single && this.sources[to] === from),
      );
  }

  private fillGap(from: number, fromEnd: number, to: number, toEnd: number): void {
    let siblings: unknown[] | undefined;
    const near = (): unknown[] =>
      (siblings ??= this.siblings(this.splice.index + from - Number(from === fromEnd)));
    this.insert(from, fromEnd, to, toEnd, near, false);
  }

  /** Puts new or moved elements in the place of old ones. */
  private insert(
    from: number,
    fromEnd: number,
    to: number,
    toEnd: number,
    siblings: () => unknown[],
    replaces: boolean,
  ): void {
    this.edit(
      from,
      fromEnd,
      Array.from({ length: toEnd - to }, (_, n) => this.convert(to + n, siblings)),
      replaces,
    );
    for (let at = to; at < toEnd; ++at) {
      const source = replaces && this.sources[at] === from ? null : this.sourceOf(at);
      if (source) this.plan.kinds.copies.push([source, this.ids[at]!]);
      if (source && this.sources[at]! >= 0 && this.isStrict && this.isReordered(at))
        this.plan.reordered = this.node;
    }
    if (this.splice.moves || this.isStrict) this.noteUnpaired(from, fromEnd, to, toEnd, replaces);
  }

  /** Whether the program has moved an item. In a position, or where elements repeat, it may equal an old one by chance. */
  private isReordered(to: number): boolean {
    if (this.splice.moves || identityOf(this.item(to))) return true;
    return (
      !isTuple(this.given) &&
      !mayCoincide(this.given, this.sources[to]!, to) &&
      (this.isDistinct ??= areDistinct(this.node.target, open))
    );
  }

  private noteUnpaired(
    from: number,
    fromEnd: number,
    to: number,
    toEnd: number,
    replaces: boolean,
  ): void {
    const { node, plan, splice } = this;
    const list = node.type!;
    for (let index = splice.index + from; from < fromEnd; ++from, ++index)
      if (!this.paired[from])
        plan.left.push({
          list,
          id: node.ids[index]!,
          index,
          value: node.target[index] ?? null,
          replaces,
        });
    // A native method that makes room leaves copies, which it overwrites next.
    const makesRoom = splice.moves === false && splice.items.length > splice.count;
    const valueAt = (at: number): unknown =>
      makesRoom && this.isSibling(this.item(at)) ? null : this.item(at);
    for (let index = splice.index + to; to < toEnd; ++to, ++index)
      if (this.sources[to]! < 0)
        plan.entered.push({ list, id: this.ids[to]!, index, value: valueAt(to), replaces });
  }

  /** The element that an item continues. Equal numbers say nothing about a move, unless the program only reorders. */
  private sourceOf(to: number): Y.ID | null {
    const { node, splice } = this;
    const [item, from] = [this.item(to), this.sources[to]!];
    if (from >= 0)
      return splice.moves || this.isPermutation || !isScalar(item) || typeof item === "string"
        ? { ...node.ids[splice.index + from]! }
        : null;
    return isContainer(this.shared[to])
      ? (this.plan.kinds.sourceOf(item as object)?.elementIn(node.type!.doc!) ?? null)
      : null;
  }

  private edit(from: number, fromEnd: number, values: unknown[], replaces: boolean): void {
    const { index } = this.splice;
    const left = this.ids.at(-1) ?? this.node.ids[index - 1] ?? null;
    const ids = values.map(() => Y.createID(0, -1));
    this.edits.push({
      left,
      removed: this.node.ids.slice(index + from, index + fromEnd),
      values,
      ids,
      replaces,
    });
    values.forEach((value, at) => {
      this.ids.push(ids[at]!);
      this.shared.push(value);
    });
  }

  /** Converts an element that is new or has moved. */
  private convert(to: number, siblings: () => unknown[]): unknown {
    const { node, splice } = this;
    const { kinds, explicit } = this.plan;
    const [item, at, from] = [this.item(to), this.pathOf(to), this.sources[to]!];
    const stored = from >= 0 ? node.stored(splice.index + from) : null;
    if (from >= 0)
      return element(
        kinds.copying(stored, () => kinds.convertOver(item, at, stored)),
        at,
      );
    const text = typeof item === "string" && !explicit && node.removedText(item);
    const alone = explicit || splice.moves || (isScalar(item) && typeof item !== "string");
    return text || element(kinds.convert(item, at, alone ? [] : siblings()), at);
  }

  /** The stored values around `index`, nearest first. */
  private siblings(index: number): unknown[] {
    const found = [];
    for (let step = 0; step < SIBLINGS_MAX; ++step) {
      const at = index + (step % 2 === 0 ? -step / 2 : (step + 1) / 2);
      if (at >= 0 && at < this.node.ids.length) found.push(this.node.stored(at));
    }
    return found.length > 0 ? found : modelsForElement(this.node.type!);
  }

  private item(to: number): unknown {
    return this.splice.items[to] ?? null;
  }

  private pathOf(to: number): string {
    return `${this.at}/${this.splice.index + to}`;
  }
}
