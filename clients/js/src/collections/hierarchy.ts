// The order of an OrderedList, or the parents and children of a Tree, as the positions in its map give them.
// docs/internals/decisions/0099-trees.md has the rules, and src/object/hierarchy.hpp the same ones.
import { byCodePoints } from "./order.js";
import { isPosition } from "./positions.js";

export interface Entry {
  readonly id: string;
  /** The parent that its position names. */
  namedParent: string | null;
  /** Empty if it has no valid position. */
  fraction: string;
  /** Null at the top level, where also an entry is whose parent is missing or closes a cycle. */
  parent: Entry | null;
  /** By fraction and then ID. */
  children: Entry[];
  isFiled: boolean;
  /** The last walk that has passed it. */
  walk: number;
}

/** More entries than this are sorted in together, instead of one by one. */
const FILED_SINGLY_MAX = 16;

const compare = (a: Entry, b: Entry): number =>
  a.fraction === b.fraction ? byCodePoints(a.id, b.id) : a.fraction < b.fraction ? -1 : 1;

/** The first index at which `isBefore` is false. */
function partitionPoint(sorted: Entry[], isBefore: (entry: Entry) => boolean): number {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (isBefore(sorted[middle]!)) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Whether `entry` is `ancestor` or lies below it. */
export function isWithin(entry: Entry | null, ancestor: Entry): boolean {
  while (entry && entry !== ancestor) entry = entry.parent;
  return entry !== null;
}

export class Hierarchy {
  readonly entries = new Map<string, Entry>();
  /** Each set receives the IDs whose children change, and null for the top level. */
  readonly journals = new Set<Set<string | null>>();
  private readonly top: Entry[] = [];
  /** The entries at the top level that name a parent. */
  private readonly displaced = new Set<Entry>();
  private walks = 0;
  private hadCycle = false;

  /** In a list, a position that names a parent is invalid. */
  constructor(readonly isList: boolean) {}

  isValid(position: string): boolean {
    return isPosition(this.isList ? position : position.slice(position.lastIndexOf("/") + 1));
  }

  /** Reads `ids` again. `positionOf` returns the valid position, "" for none, or null if the ID is no entry. */
  update(ids: Set<string>, positionOf: (id: string) => string | null): void {
    const { entries } = this;
    const { size } = entries;
    const unfiled: Entry[] = [];
    const removed: Entry[] = [];
    const refile = (entry: Entry): void => {
      this.unfile(entry);
      unfiled.push(entry);
    };
    for (const id of ids) {
      const position = positionOf(id);
      let entry = entries.get(id);
      if (position === null) {
        if (entry) removed.push(entry);
        continue;
      }
      if (!entry)
        entries.set(
          id,
          (entry = {
            id,
            namedParent: null,
            fraction: "",
            parent: null,
            children: [],
            isFiled: false,
            walk: 0,
          }),
        );
      refile(entry);
      const slash = position.lastIndexOf("/");
      entry.namedParent = slash < 0 ? null : position.slice(0, slash);
      entry.fraction = position.slice(slash + 1);
    }
    const hasGrown = entries.size > size;
    for (const entry of removed.reverse()) this.unfile(entry);
    for (const { id, children } of removed) {
      while (children.length > 0) refile(children.at(-1)!);
      entries.delete(id);
    }
    // A missing parent may be back, or a cycle may be open.
    if (hasGrown || this.hadCycle)
      for (const entry of this.displaced) if (entries.has(entry.namedParent!)) refile(entry);
    this.file(unfiled);
  }

  /** `parent` is null for the top level. */
  children(parent: Entry | null): Entry[] {
    return parent ? parent.children : this.top;
  }

  indexOf(entry: Entry): number {
    return partitionPoint(this.children(entry.parent), (other) => compare(other, entry) < 0);
  }

  /** The entry that is at the top level because it closes a cycle through `entry`, or null. */
  cycleBreaker(entry: Entry): Entry | null {
    if (this.displaced.size === 0) return null;
    let top = entry;
    while (top.parent) top = top.parent;
    return isWithin(this.namedParentOf(top), entry) ? top : null;
  }

  /**
   * The fractions around the gap behind `index` of the children of `parent`, without `own`. If the next ones share their
   * predecessor's fraction, it lies behind those too.
   */
  gapAt(
    own: Entry | null,
    parent: Entry | null,
    index: number,
  ): [low: string | undefined, high: string | undefined] {
    const siblings = this.children(parent);
    if (own?.parent === parent && this.indexOf(own) < index) ++index;
    const low = siblings[index - 1]?.fraction ?? "";
    let next = partitionPoint(siblings, ({ fraction }) => fraction <= low);
    if (siblings[next] === own) ++next;
    return [low || undefined, siblings[next]?.fraction];
  }

  private namedParentOf({ namedParent }: Entry): Entry | null {
    return namedParent === null ? null : (this.entries.get(namedParent) ?? null);
  }

  private changingSiblings({ parent }: Entry): Entry[] {
    for (const journal of this.journals) journal.add(parent?.id ?? null);
    return this.children(parent);
  }

  private unfile(entry: Entry): void {
    if (!entry.isFiled) return;
    entry.isFiled = false;
    this.changingSiblings(entry).splice(this.indexOf(entry), 1);
    this.displaced.delete(entry);
  }

  /** Finds the parents of `unfiled`, and adds them to those. */
  private file(unfiled: Entry[]): void {
    for (const entry of unfiled) entry.parent = this.namedParentOf(entry);
    // Nothing leads back to a leaf, unless it names itself.
    const first = unfiled[0];
    if (unfiled.length > 1 || (first && (first.children.length > 0 || first.parent === first)))
      this.breakCycles(unfiled);
    const unsorted = unfiled.length > FILED_SINGLY_MAX ? new Set<Entry[]>() : null;
    for (const entry of unfiled) {
      const siblings = this.changingSiblings(entry);
      entry.isFiled = true;
      if (entry.namedParent !== null && !entry.parent) this.displaced.add(entry);
      siblings.splice(unsorted ? siblings.length : this.indexOf(entry), 0, entry);
      unsorted?.add(siblings);
    }
    for (const siblings of unsorted ?? []) siblings.sort(compare);
  }

  /** Each new cycle has one of `unfiled`. Its smallest ID goes to the top level, and is added to those. */
  private breakCycles(unfiled: Entry[]): void {
    const firstWalk = this.walks + 1;
    for (const start of unfiled.slice()) {
      let at: Entry | null = start;
      for (++this.walks; at && at.walk < firstWalk; at = at.parent) at.walk = this.walks;
      if (at?.walk !== this.walks) continue;
      this.hadCycle = true;
      let least = at;
      for (let other = at.parent!; other !== at; other = other.parent!)
        if (byCodePoints(other.id, least.id) < 0) least = other;
      if (least.isFiled) unfiled.push(least);
      this.unfile(least);
      least.parent = null;
    }
  }
}
