// Finds the assignments that make records of one map change places in a partial copy. An assignment edits a
// record member by member, so each absent part would stay with the other record's content.
// src/content/swaps.hpp does the same.
import * as Y from "yjs";
import { SynclineError } from "../error.js";
import type { MapNode } from "../view/map_node.js";
import { nodeOf } from "../view/node.js";
import { readings } from "../view/readings.js";
import { fingerprint, sameKey } from "./content.js";
import { open } from "./kinds.js";

/** A record that a plan assigns over a member of `node`. */
export interface AssignedRecord {
  node: MapNode;
  key: string;
  given: unknown;
}

export interface AbsentParts {
  isPartial(): boolean;
  mayLackPartOf(map: Y.Map<unknown>, key: string): boolean;
}

interface Change {
  key: string;
  /** The view from before the turn, which keeps its content. */
  old: unknown;
  /** Fingerprints. */
  before: string;
  after: string;
}

/** What one turn has assigned in a map. */
class MapChanges {
  readonly byKey = new Map<string, Change>();
  private readonly befores = new Set<string>();
  private readonly afters = new Set<string>();

  /** Returns whether the assignment may close a cycle. */
  note({ node, key, given }: AssignedRecord): boolean {
    const { old = node.target[key], before = fingerprint(old, open) } = this.byKey.get(key) ?? {};
    const after = fingerprint(given, open);
    this.byKey.set(key, { key, old, before, after });
    this.befores.add(before);
    this.afters.add(after);
    return before !== after && this.befores.has(after) && this.afters.has(before);
  }
}

export class Swaps {
  private readonly turn = new Map<Y.Map<unknown>, MapChanges>();

  constructor(private readonly absent: AbsentParts) {}

  /** Throws 403 if `records` begin or complete a swap. Its earlier assignments get their old content back. */
  check(records: AssignedRecord[]): void {
    if (records.length === 0 || !this.absent.isPartial()) return;
    if (this.turn.size === 0) queueMicrotask(() => this.turn.clear());
    const suspects = new Set<MapNode>();
    for (const record of records) {
      const map = record.node.type!;
      if (!this.turn.has(map)) this.turn.set(map, new MapChanges());
      if (this.turn.get(map)!.note(record)) suspects.add(record.node);
    }
    for (const node of suspects) this.checkCycles(node, new Set(records.filter((each) => each.node === node).map(({ key }) => key)));
    const half = records.find((record) => this.isViewOfSibling(record));
    if (half) throw swapError(half.node, half.key);
  }

  private checkCycles(node: MapNode, planned: Set<string>): void {
    const map = node.type!;
    // An earlier assignment may have failed, or have been rolled back.
    const stands = ({ key, before, after }: Change): boolean => before !== after && (planned.has(key) || after === fingerprint(node.target[key], open));
    const swapped = rotating([...this.turn.get(map)!.byKey.values()].filter(stands));
    const partial = swapped.find(({ key }) => map.get(key) instanceof Y.Map && this.absent.mayLackPartOf(map, key));
    if (!partial) return;
    this.turn.delete(map);
    for (const { key, old } of swapped) if (!planned.has(key)) node.assign(key, old);
    this.turn.delete(map);
    throw swapError(node, partial.key);
  }

  private isViewOfSibling({ node, key, given }: AssignedRecord): boolean {
    const source = nodeOf(given) ?? readings.sourceOf(given);
    if (!source || (source.parent ?? source.former?.parent) !== node || sameKey(open(node.target[key]), open(given))) return false;
    const from = source.parent ? (node.keyOf(source) as string) : source.former!.key!;
    return from !== key && [key, from].some((each) => this.absent.mayLackPartOf(node.type!, each));
  }
}

/** The records that each get the old content of another, and pass on their own. */
function rotating(changes: Change[]): Change[] {
  const contents = new Map(changes.flatMap(({ before, after }) => [before, after]).map((content) => [content, { had: new Set<Change>(), get: new Set<Change>() }]));
  for (const change of changes) {
    contents.get(change.before)!.had.add(change);
    contents.get(change.after)!.get.add(change);
  }
  const pending = changes.slice();
  for (const change of pending) {
    const [before, after] = [contents.get(change.before)!, contents.get(change.after)!];
    if ((before.get.size > 0 && after.had.size > 0) || !before.had.delete(change)) continue;
    after.get.delete(change);
    if (before.had.size === 0) for (const other of before.get) pending.push(other);
    if (after.get.size === 0) for (const other of after.had) pending.push(other);
  }
  return changes.filter((change) => contents.get(change.before)!.had.has(change));
}

function swapError(node: MapNode, key: string): SynclineError {
  const remedy = 'write the members one by one, or keep a visible "id" in each record';
  return new SynclineError(403, "hidden", `cannot give ${node.pointer}/${key} the content of another record, since hidden or unsubscribed parts would stay behind: ${remedy}`);
}
