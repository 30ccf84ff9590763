// The ID maps that a replica needs in order to follow a compaction.
import { IdMap } from "./id_map.js";
import type { Crossing } from "./id_map.js";

/** The hub's answer to `id_map`. */
export interface MapAnswer {
  incarnation: string;
  map: Uint8Array | null;
  restored?: boolean;
}

export interface Compaction {
  /** The hub's incarnation. */
  to: string;
  /** Null if the hub does not know the old incarnation. */
  ids: IdMap | null;
  /** The hub never knew it: it was restored from a backup, and may lack any of the content. */
  restored: boolean;
}

export class Compactions {
  /** By old incarnation. Null until the hub has answered. */
  private readonly all = new Map<string, Compaction | null>();
  /** The crossings in the storage, at its last read. */
  crossings: Crossing[] = [];

  /** The old incarnations to ask the hub about before subscribing. */
  get wanted(): string[] {
    return [...this.all.keys()];
  }

  want(from: string): void {
    if (!this.all.has(from)) this.all.set(from, null);
  }

  answered(from: string, { incarnation, map, restored = false }: MapAnswer): void {
    this.all.set(from, { to: incarnation, ids: map && new IdMap(map, from, incarnation), restored });
  }

  /** The compaction that leads from `from` to `to`, if the hub has answered for these two. */
  get(from: string, to: string): Compaction | null {
    const compaction = this.all.get(from);
    compaction?.ids?.learn(this.crossings);
    return compaction?.to === to ? compaction : null;
  }

  clear(): void {
    this.all.clear();
  }
}
