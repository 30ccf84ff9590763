// The view of a Y.Array: a plain array.
import * as Y from "yjs";
import { rewrite } from "../difference.js";
import { convertElements } from "../json.js";
import { spliceSilently } from "../observe/recorder.js";
import { arrayIndex } from "../observe/records.js";
import { SPLICES } from "../observe/splices.js";
import type { Splice } from "../observe/splices.js";
import { elementIds, insertedIds, listChanges } from "./list_changes.js";
import { nodeOf, TRAPS, unsupported, ViewNode } from "./node.js";
import { isText } from "./tree.js";
import type { ViewTree } from "./tree.js";

type Method = (this: unknown[], ...args: unknown[]) => unknown;

export class ListNode extends ViewNode<unknown[], Y.Array<unknown>> {
  /** The Yjs ID of each element. Equal values are told apart by it. */
  ids: Y.ID[] = [];

  constructor(tree: ViewTree) {
    super(tree, [], LIST_TRAPS);
  }

  assign(key: string, value: unknown): void {
    this.tree.catchUp();
    if (key === "length") return this.resizeTo(value);
    const index = arrayIndex(key);
    if (index < 0) throw unsupported(`the property "${key}" of an array`);
    const { length } = this.target;
    if (index >= length) {
      const items = new Array<unknown>(index - length);
      items.push(value);
      return this.edit([{ index: length, count: 0, items }], (_, values) => this.put(key, values.at(-1)));
    }
    if (Object.is(this.target[index], value) && index in this.target) return;
    const text = typeof value === "string" && this.type?.get(index);
    if (!isText(text)) return this.overwrite(key, value);
    this.tree.write(this, () => rewrite(text, value as string), () => this.update(index, [value]));
  }

  erase(key: string): boolean {
    this.tree.catchUp();
    const index = arrayIndex(key);
    if (index >= 0 && index in this.target) this.replace([{ index, count: 1, items: new Array(1) }]);
    return key !== "length";
  }

  /** Handles push, pop, shift, unshift and splice. Returns the removed elements. */
  spliceBy(spliceOf: (length: number) => Splice): unknown[] {
    this.tree.catchUp();
    const splice = spliceOf(this.target.length);
    const { index, count, items } = splice;
    const removed = this.target.slice(index, index + count);
    if (count > 0 || items.length > 0) this.edit([splice], (_, values) => this.splice(index, count, values));
    return removed;
  }

  /** Handles sort, reverse, fill and copyWithin. Elements that stay in place are not written. */
  rearrange(change: (copy: unknown[]) => void): void {
    this.tree.catchUp();
    const { target } = this;
    const next = target.slice();
    change(next);
    const stays = (at: number): boolean => Object.is(target[at], next[at]) && at in target === at in next;
    const runs: Splice[] = [];
    for (let index = 0; index < next.length; ++index) {
      let end = index;
      while (end < next.length && !stays(end)) ++end;
      if (end > index) runs.push({ index, count: end - index, items: next.slice(index, end) });
      index = end;
    }
    if (runs.length > 0) this.replace(runs);
  }

  load(source: Y.Array<unknown> | object, given: unknown[] | undefined): void {
    const live = source instanceof Y.Array;
    this.ids = live ? elementIds(source) : [];
    const values = this.mirrorAll(live ? source.toArray() : (source as unknown[]), given);
    spliceSilently(this.target, 0, this.target.length, values);
  }

  refresh(): void {
    const { splices, texts } = listChanges(this.type!, this.ids);
    for (const { index, count, items, ids } of splices) {
      for (const value of this.target.slice(index, index + count)) this.release(value);
      spliceSilently(this.ids, index, count, ids);
      const values = this.mirrorAll(items);
      // Yjs has no assignment to an index: it arrives as a replacement.
      if (count === values.length) this.update(index, values);
      else this.splice(index, count, values);
    }
    if (splices.length > 0) this.changed();
    for (const [index, text] of texts) {
      if (!this.tree.mirrors(this.target[index], text)) this.update(index, [this.tree.mirror(text, this)]);
    }
  }

  protected overwrite(key: string, value: unknown): void {
    this.replace([{ index: Number(key), count: 1, items: [value] }]);
  }

  protected preserveMember(): void {
    // A text that is an element moves as a string.
  }

  private resizeTo(value: unknown): void {
    const { length } = this.target;
    const wanted = new Array(Number(value)).length; // throws the native RangeError
    if (wanted === length) return;
    const splice = { index: Math.min(length, wanted), count: Math.max(0, length - wanted), items: new Array(Math.max(0, wanted - length)) };
    this.edit([splice], () => this.define("length", { value: wanted }));
  }

  private replace(runs: Splice[]): void {
    this.edit(runs, ({ index }, values) => this.update(index, values));
  }

  private update(index: number, values: unknown[]): void {
    for (let at = 0; at < values.length; ++at) {
      if (at in values) this.put(String(index + at), values[at]);
      else this.remove(String(index + at));
    }
    this.changed();
  }

  /**
   * Makes `splices` in the shared list, then calls `record` to make each in the target. If there are
   * several, none may change the length.
   */
  private edit(splices: Splice[], record: (splice: Splice, values: unknown[]) => void): void {
    const removed = splices.flatMap(({ index, count }) => this.target.slice(index, index + count));
    if (!this.attached) {
      for (const splice of splices) record(splice, splice.items);
      return this.changed();
    }
    const shared = this.converted((at, conversion) => splices.map(({ index, items }) => convertElements(items, at, index, conversion)));
    const ids: Y.ID[][] = [];
    const assigns = splices.length === 1 && removed.length === 1 && shared[0]!.length === 1;
    const change = (): void => {
      for (const value of removed) nodeOf(value)?.preserve();
      const hot = assigns && this.tree.hot.replaceElement(this.ids[splices[0]!.index]!, shared[0]![0]);
      if (hot) return void ids.push([hot]);
      const type = this.type!;
      splices.forEach(({ index, count }, n) => {
        // Inserting first anchors the new elements to the ones that they replace.
        ids.push(insertedIds(type, () => type.insert(index + count, shared[n]!)));
        type.delete(index, count);
      });
    };
    this.tree[assigns ? "replace" : "write"](this, change, () => {
      for (const value of removed) this.release(value);
      splices.forEach((splice, n) => {
        spliceSilently(this.ids, splice.index, splice.count, ids[n]!);
        record(splice, this.mirrorAll(shared[n]!, splice.items));
      });
      this.changed();
    });
  }

  /** Holes and `undefined`, which are shared as null, stay what they are for the writer. */
  private mirrorAll(shared: unknown[], given?: unknown[]): unknown[] {
    if (!given) return shared.map((value) => this.tree.mirror(value, this));
    return given.map((value, at) => (value === undefined ? value : this.tree.mirror(shared[at], this, value)));
  }
}

/** The mutating methods of a list view. Each is one write; the native ones would make a write per index. */
const METHODS = new Map<string | symbol, Method>();

function defineMethod(name: string | symbol, body: (node: ListNode, args: unknown[], native: Method) => unknown): void {
  const native = Reflect.get(Array.prototype, name) as Method;
  METHODS.set(name, function (...args) {
    const node = nodeOf(this);
    return node instanceof ListNode ? body(node, args, native) : native.apply(this, args);
  });
}

for (const [name, spliceOf] of SPLICES) {
  defineMethod(name, (node, args) => {
    const removed = node.spliceBy((length) => spliceOf(length, args));
    if (name === "splice") return removed;
    return name === "pop" || name === "shift" ? removed[0] : node.target.length;
  });
}

for (const name of ["sort", "reverse", "fill", "copyWithin"]) {
  defineMethod(name, (node, args, native) => {
    node.rearrange((copy) => native.apply(copy, args));
    return node.object;
  });
}

const LIST_TRAPS: ProxyHandler<unknown[]> = {
  ...TRAPS,
  get(target, key) {
    const value: unknown = target[key as never];
    return typeof value === "function" ? (METHODS.get(key) ?? value) : value;
  },
};
