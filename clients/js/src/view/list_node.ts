// The view of a Y.Array: a plain array.
import * as Y from "yjs";
import { slotOf } from "../document/assigned.js";
import type { ChangeSplice } from "../document/changes.js";
import { isScalar } from "../document/content.js";
import { isText } from "../document/difference.js";
import { openTransaction } from "../document/transactions.js";
import { replaceElement, storedAt } from "../writing/list_edits.js";
import { isXml, textOf } from "./assign/kinds.js";
import type { ListSplice } from "./assign/list_plan.js";
import { elementIds, listChanges } from "./list_changes.js";
import type { ListChanges } from "./list_changes.js";
import { LIST_TRAPS } from "./list_traps.js";
import { nodeOf, unsupported, ViewNode } from "./node.js";
import { spliceSilently } from "./observe/proxy_subject.js";
import { arrayIndex } from "./observe/records.js";
import type { Splice } from "./observe/splices.js";
import { readings } from "./readings.js";
import type { ListReading } from "./readings.js";
import { reads, Reordering } from "./reordering.js";
import type { ViewTree } from "./tree.js";

/** Makes a splice in the target, with `values` as its new elements. */
type Recording = (splice: Splice, values: unknown[]) => void;

export class ListNode extends ViewNode<unknown[], Y.Array<unknown>> {
  /** The Yjs ID of each element. Equal values are told apart by it. An ID object stays with its element. */
  ids: Y.ID[] = [];
  /** The elements as they are now, once an array was derived from them. */
  reading: ListReading | null = null;
  /** The latest snapshots, newest first. */
  snapshots: ListReading[] | null = null;
  /** The formatted content of the live texts that were last removed, by their string. */
  private texts: Map<string, unknown[]> | null = null;

  constructor(tree: ViewTree) {
    super(tree, [], LIST_TRAPS);
  }

  assign(key: string, value: unknown, whole = false): void {
    if (key === "length") return this.resizeTo(value);
    const index = arrayIndex(key);
    if (index < 0) throw unsupported(`the property "${key}" of an array`);
    if (!whole && this.reorder(key, index, value)) return;
    const { length } = this.target;
    if (index >= length) {
      const items = new Array<unknown>(index - length);
      items.push(value);
      return this.edit([{ index: length, count: 0, items }], (_, values) =>
        this.put(key, values.at(-1)),
      );
    }
    if (Object.is(this.target[index], value) && index in this.target && !whole) return;
    const old = this.target[index];
    whole ||= typeof value === "string" && isXml(old) && value !== old.toString();
    if (whole || !this.assignScalar(index, value))
      this.replace([{ index, count: 1, items: [value] }], whole);
  }

  erase(key: string): boolean {
    const index = arrayIndex(key);
    const { reordering } = this.tree;
    if (reordering?.node !== this) this.tree.catchUp();
    if (index < 0 || !(index in this.target)) return key !== "length";
    if (reordering?.node === this) {
      reordering.writing(index, undefined);
      this.update(index, new Array(1));
    } else {
      this.replace([{ index, count: 1, items: new Array(1) }], true);
    }
    return true;
  }

  /** Handles push, pop, shift, unshift and splice. Returns the removed elements. */
  spliceBy(spliceOf: (length: number) => Splice): unknown[] {
    this.tree.catchUp();
    const splice = spliceOf(this.target.length);
    const { index, count, items } = splice;
    const removed = this.target.slice(index, index + count);
    if (count > 0 || items.length > 0)
      this.edit([splice], (_, values) => this.splice(index, count, values));
    return removed;
  }

  /** Handles sort, reverse, fill and copyWithin. `moves`: the new elements come from the list itself. */
  rearrange(change: (copy: unknown[]) => void, moves: boolean): void {
    this.tree.catchUp();
    const { target } = this;
    const next = target.slice();
    change(next);
    const stays = (at: number): boolean =>
      Object.is(target[at], next[at]) && at in target === at in next;
    const runs: ListSplice[] = [];
    for (let index = 0; index < next.length; ++index) {
      let end = index;
      while (end < next.length && !stays(end)) ++end;
      if (end > index)
        runs.push({ index, count: end - index, items: next.slice(index, end), moves });
      index = end;
    }
    if (runs.length > 0) this.replace(runs);
  }

  /** Makes the net change of a reordering, whose steps observers have already seen. */
  reordered(splices: ListSplice[], script: ChangeSplice[] | null): void {
    let recorded = false;
    const record: Recording = ({ index, count }, values) => {
      recorded = true;
      spliceSilently(this.target, index, count, values);
    };
    try {
      this.edit(
        splices,
        record,
        false,
        this.type && openTransaction(this.type.doc!) ? null : script,
      );
    } catch (error) {
      // The document is unchanged, so observers have to see the steps undone.
      for (const { index, count, items } of recorded ? [] : splices) {
        const old = this.target.slice(index, index + count);
        spliceSilently(this.target, index, count, items);
        this.splice(index, items.length, old);
      }
      this.changed();
      throw error;
    }
  }

  load(source: Y.Array<unknown> | object, given: unknown[] | undefined): void {
    const live = source instanceof Y.Array;
    const planned = live ? this.tree.plan?.lists.get(source) : undefined;
    this.ids =
      planned?.ids ?? this.tree.plan?.unchanged.ids.get(source) ?? (live ? elementIds(source) : []);
    this.texts = this.reading = null;
    const values = this.mirrorAll(
      0,
      planned?.shared ?? (live ? source.toArray() : (source as unknown[])),
      planned?.given ?? given,
    );
    this.target.length = 0;
    this.target.length = values.length;
    values.forEach((value, at) => (this.target[at] = value));
  }

  refresh(): void {
    this.show(listChanges(this.type!, this.ids));
  }

  /** Makes changes of the shared list in the target, with records. */
  show({ splices, texts }: ListChanges): void {
    for (const { index, count, items, ids } of splices) {
      for (const value of this.target.slice(index, index + count)) this.release(value);
      if (this.tree.remote) {
        for (const id of this.ids.slice(index, index + count)) readings.removedByOthers.add(id);
        for (const id of ids) readings.addedByOthers.add(id);
      }
      spliceSilently(this.ids, index, count, ids);
      const values = this.mirrorAll(index, items);
      // Yjs has no assignment to an index: it arrives as a replacement.
      if (count === values.length) this.overwrite(index, values);
      else this.splice(index, count, values);
    }
    const edited = texts.filter(([index, text]) => !this.tree.mirrors(this.target[index], text));
    for (const [index, text] of edited) this.overwrite(index, [this.tree.mirror(text, this)]);
    // Only now, since a watcher may read or write the list.
    if (splices.length + edited.length > 0) this.changed();
  }

  member(index: number): unknown {
    const value = this.target[index];
    if (typeof value !== "string") return value;
    return this.type ? this.stored(index) : (this.removedText(value) ?? value);
  }

  /** What the shared list holds at `index`. */
  stored(index: number): unknown {
    const value = this.target[index] ?? null;
    if (typeof value === "string") return storedAt(this.type!, this.ids[index]!) ?? value;
    const node = nodeOf(value);
    return node ? (node.type ?? node.json) : value;
  }

  /** A copy of the live text that read `content` when it was removed. */
  removedText(content: string): Y.Text | undefined {
    const delta = this.texts?.get(content);
    return delta && textOf(delta);
  }

  storePlain(child: ViewNode, json: object): () => void {
    const id = this.ids[this.keyOf(child) as number]!;
    const made = replaceElement(this.type!, id, json, true);
    return () => Object.assign(id, made);
  }

  inherit(previous: this): void {
    this.snapshots = previous.snapshots;
  }

  protected preserveTexts(
    splices: Omit<Splice, "items">[] = [{ index: 0, count: this.target.length }],
  ): void {
    let texts;
    for (const { index, count } of this.type ? splices : []) {
      for (let at = index; at < index + count; ++at) {
        const live = typeof this.target[at] === "string" && this.stored(at);
        if (isText(live)) (texts ??= new Map()).set(this.target[at], live.toDelta());
      }
    }
    this.texts = texts ?? this.texts;
  }

  override changed(): void {
    this.reading = null;
    super.changed();
  }

  /** Makes `list[key] = value` in the view alone, if it is part of a reordering. Otherwise catches up and returns false. */
  private reorder(key: string, index: number, value: unknown): boolean {
    const { tree, type } = this;
    if (tree.reordering?.node !== this || !tree.reordering.accepts(value)) {
      tree.catchUp();
      const { foresight } = tree.writer;
      if (!type || !reads.moves(this, key, value)) return false;
      // A forbidden write has to throw at its line.
      if (
        foresight.judges &&
        (foresight.forbids(type, null, "add") || foresight.forbids(type, null, "remove"))
      )
        return false;
    }
    const reordering = tree.reordering ?? new Reordering(this);
    reordering.writing(index, value);
    this.put(key, value);
    this.changed();
    if (reordering.complete) reordering.settle();
    return true;
  }

  /** The fast path for a scalar over a scalar or a text. Returns false if it does not apply. */
  private assignScalar(index: number, value: unknown): boolean {
    const { tree, type } = this;
    if (
      !type ||
      !["string", "number", "boolean"].includes(typeof value) ||
      !isScalar(this.target[index])
    )
      return false;
    const old = this.stored(index);
    const commit = (): void => this.update(index, [value]);
    if (isText(old) && typeof value === "string") {
      tree.writeText(old, value, commit);
    } else {
      let id: Y.ID;
      tree.replace(
        type,
        () => (id = replaceElement(type, this.ids[index]!, value, true)),
        () => ((this.ids[index] = id), commit()),
        "scalar",
      );
    }
    return true;
  }

  private resizeTo(value: unknown): void {
    const wanted = new Array(Number(value)).length; // throws the native RangeError
    const { reordering } = this.tree;
    if (reordering?.node === this) {
      // The native methods that change the length set it last.
      reordering.resizing(wanted);
      this.define("length", { value: wanted });
      return reordering.settle();
    }
    this.tree.catchUp();
    const { length } = this.target;
    if (wanted === length) return;
    const splice = {
      index: Math.min(length, wanted),
      count: Math.max(0, length - wanted),
      items: new Array(Math.max(0, wanted - length)),
    };
    this.edit([splice], () => this.define("length", { value: wanted }));
  }

  private replace(runs: ListSplice[], whole = false): void {
    this.edit(runs, ({ index }, values) => this.update(index, values), whole);
  }

  private update(index: number, values: unknown[]): void {
    this.overwrite(index, values);
    this.changed();
  }

  private overwrite(index: number, values: unknown[]): void {
    for (let at = 0; at < values.length; ++at) {
      const former = nodeOf(this.target[index + at])?.former;
      if (former?.parent === this) former.successor = nodeOf(values[at]);
      if (at in values) this.put(String(index + at), values[at]);
      else this.remove(String(index + at));
    }
  }

  /**
   * Makes `splices` in the document, then calls `record` to make each in the target. If there are
   * several, none may change the length.
   */
  private edit(
    splices: ListSplice[],
    record: Recording,
    whole = false,
    script: ChangeSplice[] | null = null,
  ): void {
    const { tree } = this;
    const [old, given] = [
      splices.flatMap(({ index, count }) => this.target.slice(index, index + count)),
      splices.flatMap(({ items }) => items),
    ];
    const commit = (shared: unknown[][] | null): void => {
      if (shared) for (const value of old) this.release(value);
      splices.forEach((splice, n) =>
        record(
          splice,
          shared ? this.mirrorAll(splice.index, shared[n]!, splice.items) : splice.items,
        ),
      );
      this.changed();
    };
    if (!this.attached) return commit(null);
    if (this.json) {
      const shared = tree.converted(this, given, (kinds, at) =>
        splices.map(({ index, items }) =>
          Array.from(items, (item, n) => kinds.plain(item ?? null, `${at}/${index + n}`)),
        ),
      );
      const json = [...(this.json as unknown[])];
      splices.forEach(({ index, count }, n) => spliceSilently(json, index, count, shared[n]!));
      return tree.writePlain(this, json, () => commit(shared));
    }
    this.preserveTexts(splices);
    tree.assign(this, {
      given,
      old,
      whole,
      plan: (plan, at) => plan.splices(this, splices, at),
      report: (assigned, planned) => {
        assigned.script = script;
        if (script || splices.some(({ count, items }) => count > 0 && items.length > 0))
          assigned.add(
            this.type!,
            planned.flatMap(({ ids }) => ids.map(slotOf)),
          );
      },
      commit: (planned) => {
        splices.forEach(({ index, count }, n) =>
          spliceSilently(this.ids, index, count, planned[n]!.ids),
        );
        commit(planned.map(({ shared }) => shared));
      },
    });
  }

  /** Holes and `undefined`, which are shared as null, stay what they are for the writer. */
  private mirrorAll(index: number, shared: unknown[], given?: readonly unknown[]): unknown[] {
    if (given?.length !== shared.length)
      return shared.map((value, at) => this.tree.mirror(value, this, undefined, index + at));
    const values = new Array<unknown>(shared.length);
    shared.forEach((value, at) => {
      if (value !== null || given[at] !== undefined)
        values[at] = this.tree.mirror(value, this, given[at], index + at);
      else if (at in given) values[at] = undefined;
    });
    return values;
  }
}
