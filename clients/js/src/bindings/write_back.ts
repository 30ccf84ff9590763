// Writes the difference between a snapshot and a changed copy of it into the live content.
// docs/internals/decisions/0118-bases-and-text-fields.md has the reasons.
import type * as Y from "yjs";
import { SynclineError } from "../base/error.js";
import { equal, isTuple, sameKey } from "../document/content.js";
import type { Members } from "../document/content.js";
import { isText, units } from "../document/difference.js";
import { isContainer, isPlain, withTypedForms } from "../document/json.js";
import { forEachGap, longestChain } from "../document/sequence.js";
import { wordEdits } from "../document/words.js";
import type { TextEdit } from "../document/words.js";
import { divergence, nameOf, rebased } from "../view/assign/base.js";
import { isTypedOver, open } from "../view/assign/kinds.js";
import type { ListSplice } from "../view/assign/list_plan.js";
import { WholeLists } from "../view/assign/whole_list.js";
import type { ListNode } from "../view/list_node.js";
import { nodeOf } from "../view/node.js";
import type { ViewNode } from "../view/node.js";
import { readings } from "../view/readings.js";
import type { ListReading } from "../view/readings.js";
import { sameRecord } from "../view/same_record.js";
import type { Snapshot } from "./sources.js";

/**
 * Writes what differs between `snapshot` and `changed`, as one transaction, and keeps all changes made since the
 * snapshot: `writeBack(steps, [...steps, step])`. `snapshot` comes from `useValue`, or is an object or array in one.
 * An array or object that a selector builds is no snapshot.
 * Throws 409 `base_conflict`, and writes nothing, if that would overwrite or remove a later change.
 */
export function writeBack<T extends object>(snapshot: T, changed: T | Snapshot<T>): void {
  const source = readings.sourceOf(snapshot);
  if (!source) {
    throw new TypeError(
      "writeBack() expects a snapshot, or an object or array in one, as its base: not a view, a copy, or what a selector or filter() builds. Select the whole list or record with useValue()",
    );
  }
  if (!isContainer(changed) || Array.isArray(changed) !== Array.isArray(snapshot)) {
    throw new TypeError(
      `writeBack() expects ${Array.isArray(snapshot) ? "an array" : "an object"} as the changed copy of this snapshot`,
    );
  }
  const { tree } = source;
  tree.catchUp();
  const node = sameRecord(source);
  if (!node)
    throw new SynclineError(
      409,
      "base_conflict",
      "cannot write back: the snapshot's value was removed or moved",
    );
  const merge = new Merge(tree.root, changed);
  withTypedForms(tree.writer.typedForms, () => merge.container(node, snapshot, changed));
  tree.writer.object.transact(() => merge.steps.forEach((step) => step()));
}

function conflict(node: ViewNode, key?: string | number): SynclineError {
  return new SynclineError(
    409,
    "base_conflict",
    `cannot write back: ${node.pointer}${key === undefined ? "" : `/${key}`} has changed since the snapshot; read it again`,
  );
}

/** Plans the writes, inner ones first, and changes nothing. */
class Merge {
  readonly steps: (() => void)[] = [];
  private names: Set<string> | undefined;
  /** Replacing a point would conflict with a later change of its other coordinate. */
  private readonly lists = new WholeLists(true);
  /** As in a Plan. */
  private isExempt = false;

  constructor(
    private readonly root: ViewNode,
    private readonly changed: object,
  ) {}

  container(node: ViewNode, base: object, given: object): void {
    if (!Array.isArray(base)) {
      for (const key of Object.keys({ ...base, ...given }))
        this.member(node, key, memberOf(base, key), memberOf(given, key));
      return;
    }
    const reading = node.type && readings.tagOf(base);
    if (reading) return this.list(node as ListNode, reading, given as unknown[]);
    // The elements of a plain value have no IDs.
    if (!equal(base, node.target, open)) throw conflict(node);
    this.steps.push(() =>
      (node as ListNode).spliceBy((count) => ({ index: 0, count, items: given as unknown[] })),
    );
  }

  private member(node: ViewNode, key: string | number, base: unknown, given: unknown): void {
    if (equal(base, given, open)) return;
    const current = memberOf(node.target, key);
    const child = nodeOf(current);
    if (child && mergesByParts(base, given, child))
      return this.container(child, base as object, given as object);
    if (equal(current, given, open)) return;
    if (equal(current, base, open))
      return void this.steps.push(() =>
        given === undefined ? node.erase(`${key}`) : node.assign(`${key}`, given),
      );
    const stored = node.member(key);
    if (
      !isText(stored) ||
      typeof base !== "string" ||
      typeof given !== "string" ||
      !this.text(stored, base, given)
    )
      throw conflict(node, key);
  }

  private list(node: ListNode, base: ListReading, given: unknown[]): void {
    const { sources, places, moved } = divergence(node, given, base, this.lists, true);
    const outer = this.isExempt;
    const isExempt = (this.isExempt ||= this.lists.rows.has(given));
    const current = places.slice();
    moved.forEach((from, at) => (current[from] = at));
    const [chain, kept] = [longestChain(sources), new Set(sources)];
    sources.forEach((from, to) => {
      if (from < 0) return;
      if (chain[to]! < 0 && places[from]! < 0) throw conflict(node);
      if (current[from]! >= 0) this.member(node, current[from]!, base.values[from], given[to]);
      else if (!equal(base.values[from], given[to], open)) throw conflict(node);
    });
    this.isExempt = outer;
    forEachGap(chain, places.length, (from, fromEnd, to, toEnd) => {
      for (; from < fromEnd; ++from) {
        const [at, removed] = [current[from]!, base.values[from]];
        // Both sides may remove an element, unless one has moved it or the program replaces it.
        if (
          !kept.has(from) &&
          (at >= 0 ? !equal(removed, node.target[at], open) : to < toEnd || this.isListed(removed))
        )
          throw conflict(node);
      }
    });
    if (given.length === places.length && sources.every((from, to) => from === to)) return;
    const { items, known } = rebased(node, given, base, this.lists, true);
    this.steps.push(() => node.spliceBy(() => ({ ...spliceTo(node, items, known!), isExempt })));
  }

  /** Returns false if both sides have changed the same characters. */
  private text(text: Y.Text, base: string, given: string): boolean {
    const theirs = editsOf(base, units(text));
    for (const { index, removed, inserted } of editsOf(base, given).reverse()) {
      if (
        theirs.some((other) => other.index < index + removed && index < other.index + other.removed)
      )
        return false;
      const at = theirs.reduce(
        (sum, other) =>
          other.index + other.removed <= index ? sum + other.inserted.length - other.removed : sum,
        index,
      );
      this.steps.push(() => (text.delete(at, removed), text.insert(at, inserted)));
    }
    return true;
  }

  /** Whether a list of the object, or of the changed copy, has `element`. */
  private isListed(element: unknown): boolean {
    if (!this.names) {
      this.names = new Set();
      const containers = new Set([this.root.object, this.changed]);
      for (const container of containers) {
        for (const part of Object.values(container)) {
          if (Array.isArray(container)) this.names.add(nameOf(part));
          if (isContainer(part)) containers.add(part);
        }
      }
    }
    return this.names.has(nameOf(element));
  }
}

function memberOf(holder: object, key: string | number): unknown {
  return Object.hasOwn(holder, key) ? (holder as Members)[key] : undefined;
}

/** Whether all three are the same record, or lists other than a position. */
function mergesByParts(base: unknown, given: unknown, { target }: ViewNode): boolean {
  if (Array.isArray(target))
    return (
      Array.isArray(base) &&
      Array.isArray(given) &&
      !(isTuple(base) && isTuple(given) && base.length === given.length)
    );
  return (
    isPlain(base) &&
    isPlain(given) &&
    !isTypedOver(given, base) &&
    sameKey(base, given) !== false &&
    sameKey(base, target) !== false
  );
}

/** The edits from `base` to `value`, each with its index in `base`. */
function editsOf(base: string, value: string): TextEdit[] {
  let shift = 0;
  return wordEdits(base, value).map((edit) => {
    const index = edit.index - shift;
    shift += edit.inserted.length - edit.removed;
    return { ...edit, index };
  });
}

/** The shortest splice that gives the list the new ones of `items`, and its `known` elements as they are. */
function spliceTo({ target }: ListNode, items: unknown[], known: Int32Array): ListSplice {
  let [index, end, oldEnd] = [0, items.length, target.length];
  while (known[index] === index) ++index;
  while (end > index && oldEnd > index && known[end - 1] === oldEnd - 1)
    [end, oldEnd] = [end - 1, oldEnd - 1];
  return {
    index,
    count: oldEnd - index,
    items: items.map((item, to) => (known[to]! < 0 ? item : target[known[to]!])).slice(index, end),
    known: known.slice(index, end).map((at) => (at < 0 ? at : at - index)),
    all: true,
    exact: "mapped",
  };
}
