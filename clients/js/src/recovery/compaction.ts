// The ID maps that a replica needs in order to follow a compaction.
import { IdMap } from "./id_map.js";
import type { Crossing } from "./id_map.js";

/** The hub's answer to `id_map`. */
export interface MapAnswer {
  incarnation: string;
  map: Uint8Array | null;
  /** The hub never knew the old incarnation: it was restored from a backup, and may lack any of the content. */
  restored?: boolean;
  /** The map leads across a restore of this object. */
  rolled_back?: boolean;
  /** The hub has another object at this URL, and has never deleted that of the old incarnation. */
  lost?: boolean;
}

/** By old incarnation, newest first. */
export type MapAnswers = [from: string, answer: MapAnswer][];

/** The old incarnations for which the storage keeps a map. An edit of an older one waits for the hub. */
const STORED_MAX = 16;

export interface Compaction {
  answer: MapAnswer;
  /** Null if the hub does not know the old incarnation. */
  ids: IdMap | null;
}

export class Compactions {
  /** By old incarnation. Null until the hub has answered. */
  private readonly all = new Map<string, Compaction | null>();
  /** What the storage had at its last read. Other tabs may still write to copies of these incarnations. */
  stored: { incarnation: string; maps: MapAnswers; crossings: Crossing[] } = {
    incarnation: "",
    maps: [],
    crossings: [],
  };

  /** The old incarnations to ask the hub about before subscribing. The stored maps are renewed with them. */
  get wanted(): string[] {
    const { incarnation, maps } = this.stored;
    return this.all.size === 0
      ? []
      : [
          ...new Set([
            ...this.all.keys(),
            ...(incarnation ? [incarnation] : []),
            ...maps.map(([from]) => from),
          ]),
        ];
  }

  want(from: string): void {
    if (!this.all.has(from)) this.all.set(from, null);
  }

  answered(from: string, answer: MapAnswer): void {
    this.all.set(from, {
      answer,
      ids: answer.map && new IdMap(answer.map, from, answer.incarnation, answer.rolled_back),
    });
  }

  /** The compaction that leads from `from` to `to`, if the hub has answered for these two. */
  get(from: string, to: string): Compaction | null {
    const compaction = this.all.get(from);
    compaction?.ids?.learn(this.stored.crossings);
    return compaction?.answer.incarnation === to ? compaction : null;
  }

  /** Returns the maps that the storage is to keep with a copy of the incarnation `to`. */
  keep(to: string): MapAnswers {
    const answers = [...this.all].flatMap(([from, compaction]): MapAnswers =>
      compaction ? [[from, compaction.answer]] : [],
    );
    const maps = [...answers, ...this.stored.maps.filter(([from]) => !this.all.get(from))];
    this.stored = {
      ...this.stored,
      incarnation: to,
      maps: maps
        .filter(([from, { incarnation }]) => from !== to && incarnation === to)
        .slice(0, STORED_MAX),
    };
    return this.stored.maps;
  }

  /** The compactions that are known without the hub. */
  inStorage(): Compactions {
    const known = Object.assign(new Compactions(), { stored: this.stored });
    for (const [from, answer] of this.stored.maps) known.answered(from, answer);
    return known;
  }

  clear(): void {
    this.all.clear();
  }
}
