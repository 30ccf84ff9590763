// Makes the patch of a rejected edit, from the versions before and after it.
import * as Y from "yjs";
import { valueIn } from "../../base/maps.js";
import { TUPLE_MAX } from "../../document/content.js";
import type { Members } from "../../document/content.js";
import { isTotal } from "../../document/counter_totals.js";
import {
  ElementIndex,
  identityOf,
  keyMemberOf,
  memberNamesOf,
  recordsWithKey,
} from "../../document/element_index.js";
import { idKey, itemsIn, valueAt } from "../../document/insertions.js";
import { itemAt } from "../../document/updates.js";
import { formatsAfter, hashOf, kindOf, textOf, valueOf } from "../../document/version.js";
import type { Element, Type, Version } from "../../document/version.js";
import type { Move } from "../../writing/move_log.js";
import type {
  Bound,
  Lookup,
  MemberEdit,
  Patch,
  PatchNode,
  Removed,
  Splice,
  StoredId,
  TextEdit,
} from "./patch.js";
import type { Span } from "./timeline.js";

/** What the edits of one timeline share. */
export interface Surroundings {
  /** The version before the first edit. */
  first: Version;
  /** The elements of a root before the first edit. */
  indexOf(root: Type): ElementIndex;
  /** Those of them that have the identity of `value` in `version`. */
  namesakes(root: Type, value: unknown, version: Version): Element[];
  /** The queued moves, by the IDs of their copies. */
  moves: Map<string, Move>;
  /** The identities of the elements that were counted so far. Reading them for each edit would cost a load each. */
  texts: Map<unknown, string>;
  isWithdrawn(container: Y.Item): boolean;
  /** Whether a queued edit has created it. It may have got another ID since. */
  isQueued(container: Y.Item): boolean;
}

export function surroundingsOf(
  first: Version,
  moves: Move[] = [],
  isWithdrawn: Surroundings["isWithdrawn"] = () => false,
  isQueued: Surroundings["isQueued"] = () => true,
): Surroundings {
  const indexes = new Map<Type, ElementIndex>();
  const indexOf = (root: Type): ElementIndex =>
    valueIn(indexes, root, () => new ElementIndex(root, first));
  let searches = 0;
  return {
    isWithdrawn,
    isQueued,
    first,
    texts: new Map(),
    indexOf,
    namesakes(root, value, version) {
      // Most timelines have one patch, in one record.
      const key = ++searches === 1 && keyMemberOf(value, version);
      return key
        ? recordsWithKey(root, first, key)
        : indexOf(root).find(identityOf(value, version));
    },
    moves: new Map(moves.map((move) => [idKey(move.to), move])),
  };
}

export const rootOf = (type: Type): Type => (type.parent ? rootOf(type.parent) : type);

/** The indexes of the elements of each list, from its second search on. The patches of one version share them. */
const positions = new WeakMap<Version, Map<Type, Map<unknown, number> | null>>();

export class PatchBuilder {
  private readonly roots: PatchNode[] = [];
  private readonly nodes = new Map<Type, PatchNode>();
  private readonly places = new Map<Type, Set<string | null>>();
  /** The removed elements, by their IDs, and the moves that made the inserted ones. */
  private readonly removed = new Map<string, Removed>();
  private readonly moves: Move[] = [];
  private isComplete = true;

  /** `gone` has the IDs of the records that another client has moved or removed. */
  constructor(
    private readonly before: Version,
    private readonly after: Version,
    private readonly surroundings: Surroundings,
    private readonly gone: ReadonlySet<string> = new Set(),
    private readonly originalOf: Span["originalOf"] = (id) => id,
  ) {}

  /** Adds the changes of the member, list or text that has `item`. Null stands for a write whose place is unknown. */
  add(item: Y.Item | null): void {
    if (!item) return void (this.isComplete = false);
    const [type, key] = [item.parent as Type, item.parentSub];
    const keys = valueIn(this.places, type, () => new Set());
    if (keys.has(key) || this.isChangedWhole(type)) return;
    keys.add(key);
    const node = this.nodeOf(type);
    if (key !== null) (node.members ??= []).push(this.memberEdit(type, key));
    else if (node.kind.endsWith("text")) node.text = this.textEdits(type);
    else node.splices = this.splices(type);
  }

  /** Adds the removal of an element that another client has moved. */
  addRemoval({ list, value }: Element): void {
    (this.nodeOf(list).removals ??= []).push(this.lookupOf(value, list) ?? null);
  }

  /** Returns null if content is missing. `isOvertaken`: the edit was rejected for another client's change. */
  finish(doc: Y.Doc, isOvertaken: boolean): Patch | null {
    let isOutdated = false;
    for (const { from, to } of this.moves) {
      const source = itemAt(doc, from);
      this.add(source);
      const removal = this.removed.get(idKey(from));
      if (removal)
        Object.assign(removal, {
          move: idKey(from),
          moved: [this.before.typed(valueAt(doc, from)), this.after.typed(valueAt(doc, to))].map(
            hashOf,
          ),
        });
      isOutdated ||=
        isOvertaken &&
        !(source && (this.isGone(source.parent as Type) || this.isChangedEarlier(source)));
    }
    // The next edit finds these changed.
    for (const type of this.nodes.keys()) this.surroundings.texts.delete(type);
    for (const { children } of this.nodes.values())
      children.sort((a, b) => (a.step < b.step ? -1 : 1));
    if (isOutdated) return { roots: [], isOutdated };
    return this.isComplete ? { roots: this.roots } : null;
  }

  /** Whether an earlier rejected edit has changed `item`. Undoing that outdates its move too, until both are resumed. */
  private isChangedEarlier(item: Y.Item): boolean {
    const { content } = item;
    return (
      this.surroundings.first.shows(item) !== this.before.shows(item) ||
      (content instanceof Y.ContentType &&
        [...itemsIn(content.type)].some((each) => this.isChangedEarlier(each)))
    );
  }

  private stored(id: Y.ID): StoredId {
    const { client, clock } = this.originalOf(id);
    return [client, clock];
  }

  /** Unlike the current right neighbour, it is never a key that was typed later. */
  private boundOf({ rightOrigin }: Y.Item): Bound {
    return rightOrigin ? this.stored(rightOrigin) : "end";
  }

  private isChangedWhole({ _item: item }: Type): boolean {
    return (
      item !== null &&
      (this.before.shows(item) !== this.after.shows(item) ||
        this.isChangedWhole(item.parent as Type))
    );
  }

  private isGone(type: Type | null | undefined): boolean {
    return !!type?._item && (this.gone.has(idKey(type._item.id)) || this.isGone(type.parent));
  }

  private nodeOf(type: Type): PatchNode {
    const known = this.nodes.get(type);
    if (known) return known;
    const item = type._item;
    const node: PatchNode = {
      step: item ? (item.parentSub ?? this.indexOf(type)) : Y.findRootTypeKey(type),
      kind: kindOf(type),
      children: [],
    };
    this.nodes.set(type, node);
    (item ? this.nodeOf(type.parent!).children : this.roots).push(node);
    if (item) this.identify(node, type, item);
    return node;
  }

  private identify(node: PatchNode, type: Type, item: Y.Item): void {
    const [{ before }, { id, parentSub }] = [this, item];
    if (parentSub === null) {
      node.id = this.stored(id);
      node.lookup = keyMemberOf(type, before) && this.lookupOf(type, type.parent!);
      if (!node.lookup) node.outline = before.outline(type);
    } else if (node.kind !== "map" && !this.surroundings.isQueued(item)) {
      node.memberId = this.stored(id);
    }
    if (this.isGone(type)) node.isGone = true;
    else if (this.surroundings.isWithdrawn(item)) node.isWithdrawn = true;
    const isContainer = (each: Type): boolean => ["map", "array"].includes(kindOf(each));
    const isInList = ({ _item: item }: Type): boolean =>
      item !== null && (item.parentSub === null || isInList(item.parent as Type));
    if (!isContainer(type) && isContainer(type.parent!) && (node.isGone || isInList(type)))
      node.base = hashOf(before.typed(type));
    // An element without a key may only have moved, so putting it back could double it.
    if (!node.isGone || node.kind !== "map" || (parentSub === null && !node.lookup)) return;
    const all = this.surroundings.indexOf(rootOf(type));
    const unique = [...new ElementIndex(type, before).all].filter(
      ([identity, [first]]) => keyMemberOf(first!.value, before) && all.find(identity).length === 1,
    );
    node.restore = { content: before.typed(type), holds: unique.map(([identity]) => identity) };
  }

  private textOf(value: unknown): string {
    const { texts } = this.surroundings;
    return valueIn(texts, value, () => identityOf(value, this.before));
  }

  private indexOf(element: Type): number {
    const list = element.parent!;
    const lists = valueIn(positions, this.after, () => new Map());
    if (!lists.has(list)) {
      // Most versions have one patch, in one record.
      lists.set(list, null);
      let index = 0;
      for (let item = element._item!.left; item; item = item.left)
        if (item.countable && this.after.shows(item)) index += item.length;
      return this.after.shows(element._item!) ? index : 0;
    }
    if (!lists.get(list))
      lists.set(list, new Map(this.after.elements(list).map(({ value, index }) => [value, index])));
    return lists.get(list)!.get(element) ?? 0;
  }

  private lookupOf(value: unknown, list: Type): Lookup | undefined {
    const identity = identityOf(value, this.before);
    // An earlier edit may have moved the element, and then the index has its source. A timeline stores only what may differ.
    const isShown = (item: Y.Item | null): boolean => item === null || this.before.shows(item);
    const namesakes = this.surroundings
      .namesakes(rootOf(list), value, this.before)
      .filter((each) => isShown(itemAt(each.list.doc!, each.id)));
    const own = namesakes.findIndex((each) => each.list === list && each.value === value);
    const others = namesakes.filter((_, at) => at !== own);
    return others.some((each) => each.list === list)
      ? undefined
      : { identity, names: memberNamesOf(value, this.before), others: others.length };
  }

  private memberEdit(type: Type, key: string): MemberEdit {
    const { after } = this;
    const [old, now] = changeOf(type, key, this.before, after);
    if (!now) return { type: "delete", key };
    const [was, value] = [valueOf(old), valueOf(now)];
    if (typeof value === "number" && isTotal(key)) {
      this.isComplete &&= !old || typeof was === "number";
      return { type: "count", key, amount: value - Number(was ?? 0) };
    }
    this.noteMove(now.id);
    if (!old) return { type: "add", key, value: after.typed(value) };
    return {
      type: "update",
      key,
      value: after.typed(value),
      ...(typeof was === "string" && value instanceof Y.Text && { was }),
    };
  }

  private noteMove(copy: Y.ID): string | undefined {
    const move = this.surroundings.moves.get(idKey(copy));
    if (move) this.moves.push(move);
    return move && idKey(move.from);
  }

  /** Returns a function that counts an element as removed, and returns how many equal ones are left. */
  private twinCounter(list: Type): (value: unknown) => number {
    const counts = new Map<string, number>();
    const add = (value: unknown, amount: number): number => {
      const text = this.textOf(value);
      return counts.set(text, (counts.get(text) ?? 0) + amount).get(text)!;
    };
    return (value) => {
      if (keyMemberOf(value, this.before)) return 0;
      if (counts.size === 0) for (const each of this.before.elements(list)) add(each.value, 1);
      return add(value, -1);
    };
  }

  private splices(list: Type): Splice[] {
    const splices: Splice[] = [];
    const twinsOf = this.twinCounter(list);
    let [index, left, open]: [number, Y.Item | null, Splice | null] = [0, null, null];
    for (let item = list._start; item; item = item.right) {
      const wasShown = this.before.shows(item);
      const isShown = this.after.shows(item);
      if (wasShown && isShown) {
        index += item.length;
        left = item;
        open = null;
      }
      if (wasShown === isShown) continue;
      if (!open)
        splices.push(
          (open = { index, left: left && this.stored(left.lastId), removed: [], inserted: [] }),
        );
      this.isComplete &&= isShown || item.countable;
      for (const [at, value] of item.content.getContent().entries()) {
        const id = Y.createID(item.id.client, item.id.clock + at);
        if (isShown) {
          open.inserted.push({ value: this.after.typed(value), move: this.noteMove(id) });
          ++index;
          open.bound = this.boundOf(item);
        } else {
          const twins = twinsOf(value);
          open.removed.push({ hash: hashOf(this.before.json(value)), id: this.stored(id), twins });
          this.removed.set(idKey(id), open.removed.at(-1)!);
        }
      }
    }
    const seen =
      index <= TUPLE_MAX && splices.some(({ removed }) => removed.length > 0)
        ? this.after.elements(list).map(({ id }) => idKey(this.originalOf(id)))
        : undefined;
    for (const splice of splices) Object.assign(splice, { size: index, seen });
    return splices;
  }

  private textEdits(text: Type): TextEdit[] {
    const edits: TextEdit[] = [];
    let [old, now, changed]: [Members, Members, Members | null] = [{}, {}, null];
    let [index, left, open]: [
      number,
      Y.Item | null,
      Extract<TextEdit, { inserted: unknown }> | null,
    ] = [0, null, null];
    for (let item = text._start; item; item = item.right) {
      const [wasShown, isShown, { content }] = [
        this.before.shows(item),
        this.after.shows(item),
        item,
      ];
      if (content instanceof Y.ContentFormat) {
        if (wasShown) old = formatsAfter(old, content);
        if (isShown) now = formatsAfter(now, content);
        changed = formatChanges(old, now);
      } else if (!item.countable) {
        this.isComplete &&= isShown || !wasShown;
      } else if (wasShown) {
        if (open) open.right = this.stored(item.id);
        if (!isShown || changed)
          edits.push({
            index,
            id: this.stored(item.id),
            old: content instanceof Y.ContentString ? content.str : "\ufffc",
            ...(isShown && { formats: changed! }),
          });
        [left, open] = [item, null];
      } else if (isShown) {
        if (!open)
          edits.push(
            (open = { index, inserted: [], left: left && this.stored(left.lastId), right: null }),
          );
        open.bound = this.boundOf(item);
        this.after.addRun(open.inserted, item, now);
      }
      if (isShown && item.countable) index += item.length;
    }
    return edits;
  }
}

/** The items of a member that an edit has removed and set. */
export function changeOf(
  type: Type,
  key: string,
  before: Version,
  after: Version,
): [old: Y.Item | undefined, now: Y.Item | undefined] {
  // A later edit, which the hub has accepted, may have overwritten both.
  let [old, now]: (Y.Item | undefined)[] = [];
  for (let item = type._map.get(key) ?? null; item && !(old && now); item = item.left) {
    if (before.shows(item) && !after.shows(item)) old ??= item;
    if (after.shows(item) && !before.shows(item) && item.countable) now ??= item;
  }
  return [old, now];
}

function formatChanges(old: Members, now: Members): Members | null {
  const names = Object.keys({ ...old, ...now }).filter(
    (name) => textOf(old[name]) !== textOf(now[name]),
  );
  return names.length > 0
    ? Object.fromEntries(names.map((name) => [name, now[name] ?? null]))
    : null;
}
