// The map of an OrderedList or a Tree, with its hierarchy. For a view, that follows the changes of the entries.
import { malformed, SynclineError, undisturbed } from "../base/error.js";
import { randomId } from "../base/random.js";
import type { Members } from "../document/content.js";
import { isPlain } from "../document/json.js";
import { addTrait } from "../document/traits.js";
import { MapNode } from "../view/map_node.js";
import { nodeOf } from "../view/node.js";
import type { ViewNode } from "../view/node.js";
import { readings } from "../view/readings.js";
import { Hierarchy, isWithin } from "./hierarchy.js";
import type { Entry } from "./hierarchy.js";
import { positionBetween, PositionRuns } from "./positions.js";
import { StoredMap } from "./stored_map.js";

/** The stored form of an ordered list or a tree. Use it as the member's type, and `{}` as its initial value. */
export type OrderedEntries<T> = Record<string, { position: string; value: T }>;

interface Index {
  hierarchy: Hierarchy;
  /** The IDs whose entries may have changed since `hierarchy` has read them. */
  stale: Set<string>;
}

/** An index notes this many changed entries beyond its size, and is then dropped. */
const STALE_MIN = 64;

/** By the node of a view, or by a frozen map such as a snapshot, whose entries must not change either. */
const indexes = new WeakMap<object, Index>();

/** Null for what is no entry. One that has a value but no valid position gets "". */
function positionIn(entry: unknown, hierarchy: Hierarchy): string | null {
  if (!isPlain(entry)) return null;
  const { position } = entry as Members;
  if (typeof position === "string" && hierarchy.isValid(position)) return position;
  return Object.hasOwn(entry, "value") ? "" : null;
}

const below = (parent: Entry | null, fraction: string): string =>
  parent ? `${parent.id}/${fraction}` : fraction;

/** A snapshot shares the index of its view, until that view changes. */
function unchangedSourceOf(snapshot: object): ViewNode | undefined {
  const node = readings.sourceOf(snapshot);
  return node?.frozen === snapshot && node.attached ? node : undefined;
}

function markStale(node: MapNode, id: string | null): void {
  const index = indexes.get(node);
  if (index && (id === null || index.stale.add(id).size > index.hierarchy.entries.size + STALE_MIN))
    indexes.delete(node);
}

export class PositionedMap<T> {
  readonly stored: StoredMap<OrderedEntries<T>[string]>;
  private readonly name: string;
  private idPrefix = "";
  private insertions = 0;

  constructor(
    given: object,
    key: string | undefined,
    readonly isList: boolean,
  ) {
    this.stored = new StoredMap(given, key, isList ? "an ordered list" : "a tree");
    this.name = isList ? "the ordered list" : "the tree";
  }

  get entries(): OrderedEntries<T> {
    return this.stored.members;
  }

  get hierarchy(): Hierarchy {
    const { entries, isList } = this;
    // Any read brings in a linked literal, and makes a Vue or Svelte computation depend on the map.
    Reflect.has(entries, "");
    const node = (nodeOf(entries) ?? unchangedSourceOf(entries)) as MapNode | undefined;
    // Object.isFrozen visits every member of a large map.
    const owner = node ?? (indexes.has(entries) || Object.isFrozen(entries) ? entries : {});
    let index = indexes.get(owner);
    if (index?.hierarchy.isList !== isList) {
      indexes.set(
        owner,
        (index = {
          hierarchy: new Hierarchy(isList),
          stale: new Set(Object.keys(node?.target ?? entries)),
        }),
      );
      if (node) node.onMember = (id) => markStale(node, id);
    }
    const { hierarchy, stale } = index;
    if (stale.size === 0) return hierarchy;
    hierarchy.update(stale, (id) =>
      positionIn(node ? watchedEntry(node, id) : entries[id], hierarchy),
    );
    stale.clear();
    return hierarchy;
  }

  /** Throws 404 for an unknown ID. `shown` is how the caller has named the entry. */
  require(id: string | undefined, shown: unknown = id): Entry {
    return this.requireIn(this.hierarchy, id, shown);
  }

  /** Returns the new entry's ID. */
  insert(parentId: string | null, index: number, value: T, givenId?: string): string {
    const id = givenId === undefined ? this.newId() : givenId;
    const { hierarchy, stored } = this;
    if (typeof id !== "string" || id === "")
      throw malformed(`invalid ID for ${this.name}: expected a non-empty string`);
    if (hierarchy.entries.has(id)) return id;
    const parent = parentId === null ? null : this.requireIn(hierarchy, parentId);
    this.requireIndex(index, hierarchy.children(parent).length + 1);
    const fraction = PositionRuns.of(stored.writer).between(
      ...hierarchy.gapAt(null, parent, index),
    );
    stored.set(id, { position: below(parent, fraction), value });
    const shared = givenId && nodeOf(stored.members[id])?.type;
    if (shared) addTrait(shared, "shared record");
    return id;
  }

  /** Makes `index` the entry's index among the children of `parentId`. */
  move(id: string, parentId: string | null, index: number): void {
    const { hierarchy, entries } = this;
    const entry = this.requireIn(hierarchy, id);
    const parent = parentId === null ? null : this.requireIn(hierarchy, parentId);
    if (isWithin(parent, entry))
      throw new SynclineError(
        409,
        "cycle",
        `cannot move the node ${JSON.stringify(entry.id)} of ${this.name} below itself`,
      );
    const isSibling = entry.parent === parent;
    if (isSibling && hierarchy.indexOf(entry) === index) return;
    this.requireIndex(index, hierarchy.children(parent).length + Number(!isSibling));
    const position = below(parent, positionBetween(...hierarchy.gapAt(entry, parent, index)));
    // Opening a cycle would otherwise take a node from the top level, where its users see it.
    const breaker = hierarchy.cycleBreaker(entry);
    if (breaker && breaker !== entry) entries[breaker.id]!.position = breaker.fraction;
    entries[entry.id]!.position = position;
  }

  /** Removes an entry with all below it, as one edit. */
  delete(entry: Entry): void {
    const all = [entry];
    for (const { children } of all) for (const child of children) all.push(child);
    const [ids, node] = [all.map(({ id }) => id), nodeOf(this.entries)];
    if (node instanceof MapNode) node.eraseAll(ids);
    else for (const id of ids) delete this.entries[id];
  }

  private newId(): string {
    // Random bits are slow to draw, so the later IDs only count on.
    this.idPrefix ||= randomId().slice(0, 16);
    return this.insertions++ === 0 ? this.idPrefix : this.idPrefix + this.insertions.toString(36);
  }

  private requireIn(hierarchy: Hierarchy, id: string | undefined, shown: unknown = id): Entry {
    const entry = hierarchy.entries.get(id!);
    if (entry) return entry;
    throw new SynclineError(
      404,
      "not_found",
      `${this.name} has no ${this.isList ? "element" : "node"} ${JSON.stringify(shown)}`,
    );
  }

  private requireIndex(index: number, end: number): void {
    if (!Number.isInteger(index) || index < 0 || index >= end)
      throw new SynclineError(404, "not_found", `index ${index} is out of range for ${this.name}`);
  }
}

/** The members of the entry `id` of `node`. From now on, a change of its position makes it stale. */
function watchedEntry(node: MapNode, id: string): unknown {
  const entry = nodeOf(node.target[id]);
  if (!(entry instanceof MapNode)) return undefined;
  entry.onMember = (key) => {
    if (key !== null && key !== "position" && key !== "value") return;
    markStale(node, id);
    node.listeners?.forEach(undisturbed);
  };
  return entry.target;
}
