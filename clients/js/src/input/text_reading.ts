// The characters of a string member at one time, and where they are at a later time.
import type * as Y from "yjs";
import { listIn } from "../base/maps.js";
import { isText, spliceOf, units } from "../document/difference.js";
import { commonSubsequence, forEachGap, longestChain, unpaired } from "../document/sequence.js";
import type { Pairing } from "../document/sequence.js";
import { firstEndingAfter } from "../document/updates.js";
import type { TextEdit } from "../document/words.js";

/** Characters with consecutive IDs, from `index` on. */
interface Run {
  clock: number;
  len: number;
  index: number;
}

export class TextReading {
  readonly value: string;
  private readonly text: Y.Text | null;
  /** By client, in the order of their clocks. */
  private readonly runs = new Map<number, Run[]>();

  /** What is neither a text nor a string reads as empty. */
  constructor(stored: unknown) {
    this.text = isText(stored) && stored.doc ? stored : null;
    this.value = this.text ? units(this.text) : typeof stored === "string" ? stored : "";
    for (let item = this.text?._start, index = 0; item; item = item.right) {
      if (item.deleted || !item.countable) continue;
      const { client, clock } = item.id;
      listIn(this.runs, client).push({
        clock,
        len: item.length,
        index,
      });
      index += item.length;
    }
    for (const runs of this.runs.values()) runs.sort((a, b) => a.clock - b.clock);
  }

  /** Pairs the characters by ID. A string has none, and a rebuild changes some; those are paired by content. */
  mappingTo(later: TextReading): Mapping {
    const sources = unpaired(later.value.length);
    if (later.value === this.value) return new Mapping(sources.map((_, at) => at));
    for (const [client, runs] of later.runs) {
      const old = this.runs.get(client) ?? [];
      for (const { clock, len, index } of runs) {
        for (let n = 0; n < len; ++n) {
          const run = old[firstEndingAfter(old, clock + n)];
          const from = run && run.clock <= clock + n ? run.index + clock + n - run.clock : -1;
          if (this.value[from] === later.value[index + n]) sources[index + n] = from;
        }
      }
    }
    if (this.text && this.text === later.text) return new Mapping(sources);
    const chain = longestChain(sources);
    forEachGap(chain, this.value.length, (from, fromEnd, to, toEnd) => {
      const pairs = pairByContent(this.value.slice(from, fromEnd), later.value.slice(to, toEnd));
      chain.set(
        pairs.map((source) => (source < 0 ? source : from + source)),
        to,
      );
    });
    return new Mapping(chain);
  }
}

/** Translates offsets in an earlier reading to offsets in a later one. */
export class Mapping {
  constructor(private readonly sources: Pairing) {}

  /** The offset behind the last remaining character before `offset`. */
  left(offset: number): number {
    let at = this.sources.length;
    while (at > 0 && (this.sources[at - 1]! < 0 || this.sources[at - 1]! >= offset)) --at;
    return at;
  }

  /** The offset of the first remaining character from `offset` on. */
  right(offset: number): number {
    const at = this.sources.findIndex((source) => source >= offset);
    return at < 0 ? this.sources.length : at;
  }

  /** The edits that make `edit`, last first. They remove only characters that the earlier reading had. */
  edits({ index, removed, inserted }: TextEdit): TextEdit[] {
    const edits = [{ index: this.left(index), removed: 0, inserted }];
    this.sources.forEach((source, at) => {
      if (source < index || source >= index + removed) return;
      const last = edits.at(-1)!;
      if (last.index + last.removed === at) ++last.removed;
      else edits.push({ index: at, removed: 1, inserted: "" });
    });
    return edits.reverse();
  }
}

/** Pairs whole code points, so that no offset falls inside one. */
function pairByContent(before: string, after: string): Pairing {
  const { index, removed, inserted } = spliceOf(before, after);
  const sources = unpaired(after.length).map((_, at) =>
    at < index ? at : at < index + inserted.length ? -1 : at + removed - inserted.length,
  );
  const [old, now] = [[...before.slice(index, index + removed)], [...inserted]];
  let [from, to] = [index, index];
  const starts = old.map(({ length }) => (from += length) - length);
  commonSubsequence(old, now).forEach((source, n) => {
    for (let half = 0; half < now[n]!.length; ++half, ++to)
      if (source >= 0) sources[to] = starts[source]! + half;
  });
  return sources;
}
