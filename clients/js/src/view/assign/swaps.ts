// Finds the assignments that make the views of one map's records change places. An assignment edits a record
// member by member, so in a partial copy each absent part would stay with the other record's content. Only views
// and snapshots show a swap: a copy may be an edit of either record. clients/python/native/swaps.hpp does the same.
import * as Y from "yjs";
import { SynclineError } from "../../base/error.js";
import { fingerprint } from "../../document/content.js";
import { open } from "./kinds.js";
import type { MapNode } from "../map_node.js";
import { nodeOf } from "../node.js";
import type { ViewNode } from "../node.js";

/**
 * A view or snapshot of `source` that a plan assigns over a record in `node`.
 * @shortKeys
 */
export interface AssignedRecord {
  node: MapNode;
  key: string;
  given: unknown;
  source: ViewNode;
  /** Whether the visible content changes. */
  changes: boolean;
}

/** @shortKeys */
export interface AbsentParts {
  isPartial(): boolean;
  mayLackPartOf(map: Y.Map<unknown>, key: string): boolean;
}

interface Assignment extends AssignedRecord {
  map: Y.Map<unknown>;
  /** The record's view until then, which keeps its content. */
  old: ViewNode;
  /** The fingerprint of `given`. */
  after: string;
}

export class Swaps {
  /** This turn's assignments by their `old`, and their sources. */
  private readonly turn = new Map<ViewNode, Assignment>();
  private readonly sources = new Set<ViewNode>();

  constructor(private readonly absent: AbsentParts) {}

  /** Throws 403 if `records` complete a swap. Its earlier assignments get their old content back. */
  check(records: AssignedRecord[]): void {
    if (records.length === 0 || !this.absent.isPartial()) return;
    if (this.turn.size === 0) queueMicrotask(() => this.forget());
    const planned = new Set<Assignment>();
    for (const record of records) {
      const { node, key, given, source } = record;
      const old = nodeOf(node.target[key]);
      if (!old || old === source) continue;
      const made = { ...record, map: node.type!, old, after: fingerprint(given, open) };
      this.turn.set(old, made);
      this.sources.add(source);
      planned.add(made);
      if (this.sources.has(old)) this.rejectIfSwapped(this.cycleAt(made), planned);
    }
  }

  /** The assignments in which views go round from `last` on, or none. */
  private cycleAt(last: Assignment): Assignment[] {
    const cycle = [last];
    for (
      let next = this.turn.get(last.source);
      next?.map === last.map && cycle.length <= this.turn.size;
      next = this.turn.get(next.source)
    ) {
      if (next === last) return cycle;
      cycle.push(next);
    }
    return [];
  }

  private rejectIfSwapped(cycle: Assignment[], planned: Set<Assignment>): void {
    const earlier = cycle.filter((each) => !planned.has(each));
    const node = cycle[0]?.node;
    // An earlier assignment may have failed, or the record may have changed since.
    if (!node || earlier.some(({ key, after }) => after !== fingerprint(node.target[key], open)))
      return;
    const partial = cycle.find(
      ({ map, key, changes }) =>
        changes && map.get(key) instanceof Y.Map && this.absent.mayLackPartOf(map, key),
    );
    if (!partial) return;
    for (const { key, old } of earlier) {
      this.forget();
      node.assign(key, old.object);
    }
    this.forget();
    throw swapError(node, partial.key);
  }

  private forget(): void {
    this.turn.clear();
    this.sources.clear();
  }
}

function swapError(node: MapNode, key: string): SynclineError {
  const remedy = 'write the members one by one, or keep a visible "id" in each record';
  return new SynclineError(
    403,
    "hidden",
    `cannot give ${node.pointer}/${key} the content of another record, since hidden or unsubscribed parts would stay behind: ${remedy}`,
  );
}
