// Plans an assignment through a view as the edits that make the stored value equal the given one.
// Planning changes nothing, so a value that cannot be stored leaves the document as it was.
// docs/internals/decisions/0074-one-assignment.md has the rules.
import * as Y from "yjs";
import { equal, isScalar, isTuple, sameKey } from "../../document/content.js";
import type { Members } from "../../document/content.js";
import { isText, units } from "../../document/difference.js";
import { contentOfTyped, describes, fromTyped, isContainer, isPlain } from "../../document/json.js";
import type { Container, TypedForm } from "../../document/json.js";
import { RecordsByKey } from "../../document/record_keys.js";
import { pairInOrder } from "../../document/sequence.js";
import { hasObservers } from "../../document/transactions.js";
import { wordEdits } from "../../document/words.js";
import { editList } from "../../writing/list_edits.js";
import type { MoveLog } from "../../writing/move_log.js";
import { WriteLog } from "../../writing/write_log.js";
import { rebased } from "./base.js";
import { isTypedOver, isXml, modelsForMember, open } from "./kinds.js";
import type { Kinds } from "./kinds.js";
import { ListPlan } from "./list_plan.js";
import type { ListElement, ListSplice } from "./list_plan.js";
import type { AssignedRecord } from "./swaps.js";
import { Unchanged } from "./unchanged.js";
import { WholeLists } from "./whole_list.js";
import type { ListNode } from "../list_node.js";
import type { MapNode } from "../map_node.js";
import { nodeOf } from "../node.js";
import type { ViewNode } from "../node.js";
import { readings } from "../readings.js";

/** The members that hold the kind of an editor's node. An open editor cannot follow a change of one. */
const KIND_NAMES = ["__type", "cell_type", "output_type"];

/** @shortKeys */
interface Step {
  type: Container | Y.Text;
  /** Whether it only overwrites one value. */
  overwrites: boolean;
  run(): void;
}

/** Makes a live text read `value`, inside a write. Returns the number of edits. */
export function editText(text: Y.Text, value: string): number {
  const edits = wordEdits(units(text), value);
  for (const { index, removed, inserted } of edits) {
    text.delete(index, removed);
    text.insert(index, inserted);
  }
  return edits.length;
}

export class Plan {
  /** The lists that were assigned whole, with their elements afterwards. */
  readonly lists = new Map<object, ListPlan>();
  /** The views of the values that it removes or replaces. */
  readonly removed: ViewNode[] = [];
  /** The records of maps that it assigns a view or a snapshot over, except one with another key. */
  readonly records: AssignedRecord[] = [];
  /** The elements that leave and enter lists. Only moving splices and strict lists note them. */
  readonly left: ListElement[] = [];
  readonly entered: ListElement[] = [];
  /** With strict lists: a list whose elements the program reorders. */
  reordered: ListNode | null = null;
  /** Whether the program only adds one element to a list. */
  addsOneElement = false;
  /** Whether the part that is being planned is exempt from strict lists. */
  isExempt = false;
  readonly wholeLists = new WholeLists();
  readonly unchanged: Unchanged;

  private readonly token = Symbol("plan");
  private readonly steps: Step[] = [];
  private readonly orders: [Y.Map<unknown>, string[]][] = [];

  /** `explicit`: values are stored as new ones, which ignore the kinds of the old ones, and are no moves. */
  constructor(
    readonly kinds: Kinds,
    readonly explicit: boolean,
  ) {
    this.unchanged = new Unchanged(kinds.ancestors, this.token);
  }

  /** Whether the view `node` was assigned to its own place, so that it stays attached. */
  keeps(node: ViewNode): boolean {
    return node.keptBy === this.token;
  }

  /** Plans `node[key] = given`, and returns what is then stored there. `base`: the value as the program read it. */
  member(node: MapNode, key: string, given: unknown, at: string, base?: unknown): unknown {
    const type = node.type!;
    const [had, stored, shown] = [type.has(key), type.get(key), node.target[key]];
    let shared;
    if (this.explicit) shared = this.kinds.convert(given, at);
    else if (!had)
      shared = this.kinds.convert(
        given,
        at,
        isContainer(given) ? modelsForMember(node, key, given) : [],
      );
    else if (sameKey(open(shown), open(given)) === false)
      shared = this.kinds.convert(given, at, [stored]);
    else if (stored instanceof Y.Array && isOtherTuple(shown, given))
      shared = this.kinds.convertOver(given, at, stored);
    else {
      const steps = this.steps.length;
      shared = this.value(stored, shown, given, at, base);
      const source =
        isPlain(shown) && isPlain(given) && (nodeOf(given) ?? readings.sourceOf(given));
      if (source)
        this.records.push({
          node,
          key,
          given,
          source,
          changes: shared !== stored || this.steps.length > steps,
        });
    }
    if (had && Object.is(shared, stored)) return stored;
    this.noteRemoved(shown);
    if (this.explicit) node.tree.log.moves.noteReplacement(shared);
    const run = (): void => {
      node.foreign?.delete(key);
      node.tree.log.hot.set(type, key, shared);
    };
    this.steps.push({ type, overwrites: true, run });
    return shared;
  }

  /** Plans the splices of one call. An element that it moves may leave one of them and enter another. */
  splices(node: ListNode, splices: ListSplice[], at: string): ListPlan[] {
    const lists = splices.map((splice) => this.splice(node, splice, at));
    if (!splices[0]?.moves) return lists;
    const { left, entered } = this;
    pairInOrder(
      left.map(({ value }) => value),
      entered.map(({ value }) => value),
    ).forEach((from, to) => {
      if (from < 0) return;
      this.kinds.copies.push([{ ...left[from]!.id }, entered[to]!.id]);
      this.reordered = node;
    });
    return lists;
  }

  /** Plans a splice of `node`. */
  private splice(node: ListNode, splice: ListSplice, at: string): ListPlan {
    const list = new ListPlan(this, node, splice, at);
    const { edits } = list;
    if (edits.length === 0) return list;
    for (const shared of this.explicit ? list.shared : [])
      node.tree.log.moves.noteReplacement(shared);
    const replaces =
      edits.some(({ values }) => values.length > 0) &&
      edits.some(({ removed }) => removed.length > 0);
    const overwrites =
      edits.length === 1 && edits[0]!.removed.length === 1 && edits[0]!.values.length === 1;
    this.addsOneElement = !splice.all && splice.count === 0 && splice.items.length === 1;
    const run = (): void => {
      if (replaces) WriteLog.of(node.type!.doc!).hasReplacedElements = true;
      editList(node.type!, edits);
    };
    this.steps.push({ type: node.type!, overwrites, run });
    return list;
  }

  /**
   * Plans the change of `stored`, which the view shows as `shown`, into `given`. Returns `stored` if it
   * can be changed in place, and otherwise the value that replaces it.
   */
  value(stored: unknown, shown: unknown, given: unknown, at: string, base?: unknown): unknown {
    if (Object.is(given, stored)) return stored;
    if (isScalar(stored) || this.kinds.ancestors.has(nodeOf(given)?.object ?? (given as object)))
      return this.kinds.convert(given, at);
    const node = nodeOf(shown);
    if (given === shown || (node && nodeOf(given) === node)) {
      if (node?.type) node.keptBy = this.token;
      return stored;
    }
    if (node && this.unchanged.skips(node, given, base)) return stored;
    if (isTypedOver(given, stored)) return this.typed(stored, shown, given, at);
    if (mergesInto(node, given)) this.map(node as MapNode, given as Members, at, base);
    else if (node?.type instanceof Y.Array && Array.isArray(given))
      this.list(node as ListNode, given, at, base);
    else if (isText(stored) && typeof given === "string") {
      // A copy from toJSON() has no characters for embeds.
      if (given !== stored.toString()) this.text(stored, given);
    } else if (differs(stored, given)) return this.kinds.convertOver(given, at, stored);
    return stored;
  }

  /** Whether the steps only overwrite values, and nothing observes the types between them and `top`. */
  isQuiet(top: Container): boolean {
    const isUnobserved = (type: Step["type"]): boolean =>
      type === top || (!hasObservers(type) && isUnobserved(type.parent as Container));
    return (
      this.steps.length > 0 &&
      this.steps.every(({ type, overwrites }) => overwrites && isUnobserved(type))
    );
  }

  /** Makes the edits, inside a write. */
  run(moves: MoveLog): void {
    for (const step of this.steps) step.run();
    if (this.explicit) return;
    for (const [from, copy] of this.kinds.copies) {
      const to = copy instanceof Y.AbstractType ? copy._item?.id : copy;
      if (to) moves.copied(from, to);
    }
    for (const node of this.removed)
      if (Array.isArray(node.parent?.target)) moves.noteRemoved(node);
  }

  noteRemoved(shown: unknown): void {
    const node = nodeOf(shown);
    if (node) this.removed.push(node);
  }

  /** The list elements in the removed values, if a new record has the key of one of them. */
  recordsThatReturn(): RecordsByKey<ViewNode> | null {
    const { fresh } = this.kinds;
    if (fresh.length === 0 || this.removed.length === 0) return null;
    const records = new RecordsByKey<ViewNode>();
    const nodes = this.removed.slice();
    for (const node of nodes) {
      if (Array.isArray(node.parent?.target)) records.add(node.target, node);
      for (const child of node.children()) nodes.push(child);
    }
    return fresh.some((given) => records.find(given)) ? records : null;
  }

  /** Gives the changed maps the key order of the assigned objects. It is not shared. */
  orderKeys(): void {
    for (const [{ _map: items }, keys] of this.orders) {
      for (const key of keys) {
        const item = items.get(key);
        if (item && items.delete(key)) items.set(key, item);
      }
    }
  }

  private map(node: MapNode, given: Members, at: string, read: unknown): void {
    const type = node.type!;
    const view = nodeOf(given);
    const base = (
      readings.sourceOf(given)?.lastType === type ? given : isPlain(read) ? read : undefined
    ) as Members | undefined;
    const isTheirs = (key: string): boolean =>
      base !== undefined &&
      !!node.foreign?.has(key) &&
      Object.hasOwn(base, key) === Object.hasOwn(given, key) &&
      equal(base[key], given[key], open);
    const [keys, oldKeys] = [Object.keys(view?.target ?? given), [...node.keys()]];
    let ordered = keys.length === oldKeys.length;
    keys.forEach((key, index) => {
      ordered &&= key === oldKeys[index];
      // The texts of an earlier view of this map are edited, and those of another map are copied.
      const value =
        view?.lastType === type && isText(type.get(key)) ? given[key] : this.kinds.part(given, key);
      const same =
        isScalar(value) && Object.is(value, node.target[key]) && Object.hasOwn(node.target, key);
      if (!same && !isTheirs(key)) this.member(node, key, value, `${at}/${key}`, base?.[key]);
    });
    if (ordered) return;
    this.orders.push([type, keys]);
    const present = new Set(keys);
    for (const key of oldKeys) {
      if (present.has(key) || isTheirs(key)) continue;
      this.noteRemoved(node.target[key]);
      const run = (): void => {
        node.foreign?.delete(key);
        type.delete(key);
      };
      this.steps.push({ type, overwrites: false, run });
    }
  }

  private list(node: ListNode, given: unknown[], at: string, read: unknown): void {
    const { isExempt } = this;
    this.isExempt ||= this.wholeLists.rows.has(given);
    const view = nodeOf(given);
    const base = view
      ? undefined
      : (readings.baseOf(given, node) ??
        (Array.isArray(read) ? readings.baseOf(read, node) : undefined));
    const own = (view?.target as unknown[] | undefined) ?? given;
    const items =
      view && view.lastType !== node.type
        ? own.map((_, index) => this.kinds.part(given, index))
        : own;
    const known = !base || base === node.reading ? scalarSources(own, node) : null;
    const splice = {
      index: 0,
      count: node.target.length,
      all: true,
      ...(base && !known
        ? rebased(node, given, base, this.wholeLists)
        : { items: items.slice(), ...known }),
    };
    this.lists.set(node.type!, this.splice(node, splice, at));
    this.isExempt = isExempt;
  }

  private text(text: Y.Text, value: string, then = (): void => {}): void {
    this.steps.push({
      type: text,
      overwrites: false,
      run: () => (editText(text, value), then()),
    });
  }

  private typed(stored: unknown, shown: unknown, form: TypedForm, at: string): unknown {
    if (describes(form, stored, at)) return stored;
    const content = contentOfTyped(form);
    if (
      (form.$type === "map" && stored instanceof Y.Map) ||
      (form.$type === "array" && stored instanceof Y.Array)
    )
      return this.value(stored, shown, content, at);
    if (
      form.$type !== "text" ||
      !isText(stored) ||
      form.attributes ||
      (content as string).includes("\ufffc")
    )
      return fromTyped(form, at);
    const format = (): void => {
      const none = Object.fromEntries(
        stored
          .toDelta()
          .flatMap(({ attributes = {} }) => Object.keys(attributes).map((name) => [name, null])),
      );
      stored.applyDelta(
        (form.delta as { insert: string; attributes?: object }[]).map(({ insert, attributes }) => ({
          retain: insert.length,
          attributes: { ...none, ...attributes },
        })),
      );
    };
    if (form.delta) this.text(stored, content as string, format);
    else if (content !== shown) this.text(stored, content as string);
    return stored;
  }
}

/** The pairs of scalars, if the method that made `given` from the current elements of `node` shows them. */
function scalarSources(
  given: unknown[],
  node: ListNode,
): Pick<ListSplice, "known" | "exact"> | null {
  const { target } = node;
  const sources = readings.partIn(given, node)?.sources;
  if (sources) {
    const [old, next] = [new Set(target), sources.values()];
    return {
      known: Int32Array.from(given, (value) => (old.has(value) ? next.next().value! : -1)),
      exact: "filtered",
    };
  }
  const isAligned =
    readings.aligned.has(given) &&
    readings.baseOf(given, node) &&
    given.length === target.length &&
    given.every(isScalar) &&
    target.every(isScalar);
  return isAligned
    ? {
        known: Int32Array.from(given, (value, at) => (Object.is(value, target[at]) ? at : -1)),
        exact: "mapped",
      }
    : null;
}

function changesKind(old: Members, given: Members): boolean {
  return KIND_NAMES.some((name) => typeof old[name] === "string" && old[name] !== given[name]);
}

function targetOf(value: unknown): unknown {
  return nodeOf(value)?.target ?? value;
}

/** Whether `given` takes the place of the list `shown` as one value. An array that was made from the view's elements does not. */
function isOtherTuple(shown: unknown, given: unknown): boolean {
  const [node, old, now] = [nodeOf(shown) as ListNode, open(shown), open(given)];
  if (!isTuple(old) || !isTuple(now) || old.length !== now.length) return false;
  const different = now.filter((item, at) => !Object.is(item, old[at])).length;
  if (different <= (node.tree.writer.hasHub ? now.length / 2 : 0) || readings.partIn(now, node))
    return false;
  const base = readings.baseOf(now, node);
  return (
    !base || (base.series !== undefined && base.values !== now && base.values.length === now.length)
  );
}

/** Whether `node` is a shared map that can take `given` member by member. */
function mergesInto(node: ViewNode | undefined, given: unknown): boolean {
  return (
    node?.type instanceof Y.Map &&
    isPlain(given) &&
    !changesKind(node.target as Members, given as Members)
  );
}

/** Whether `given` must replace a `stored` value that cannot be changed in place. */
function differs(stored: unknown, given: unknown): boolean {
  if (isXml(stored)) return given !== stored.toString();
  return (
    stored instanceof Y.AbstractType ||
    given instanceof Y.AbstractType ||
    !equal(stored, given, targetOf)
  );
}
