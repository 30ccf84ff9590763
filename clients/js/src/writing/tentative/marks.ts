// The tentative units of a document's local writes, until their update is queued.
// docs/internals/decisions/0075-tentative-writes.md explains what they yield to.
import * as encoding from "lib0/encoding";
import * as Y from "yjs";
import { listIn } from "../../base/maps.js";
import { idKey } from "../../document/insertions.js";
import {
  deletionsFrom,
  firstEndingAfter,
  idsOf,
  itemAt,
  outside,
  unitAt,
  updateOf,
} from "../../document/updates.js";
import type { Ids, Units } from "../../document/updates.js";
import type { Declaration, Move } from "../move_log.js";

/** List elements that took the place of others. */
export type Replacement = Units & { kind: "replacement" };

/** A container that was set where its member had none, or a text that replaced an element. */
export type Creation = Units & {
  kind: "creation";
  /** Its initial content. */
  content: Units;
  /** The string that the container, a text, was converted from. */
  was?: string;
};

export type Mark = Replacement | Creation;

export class Marks {
  private marks: Mark[] = [];
  /** The last replacement of each client. A hot element extends it. */
  private readonly open = new Map<number, Mark>();

  constructor(private readonly doc: Y.Doc) {}

  /** Marks the list element `id`, which the open transaction has inserted directly behind the element that it deletes. */
  replaced(id: Y.ID): void {
    const { client, clock } = id;
    const item = itemAt(this.doc, id);
    if (item?.content instanceof Y.ContentType && item.content.type.constructor === Y.Text)
      return this.replacedByText(item);
    const last = this.open.get(client);
    if (last && last.clock + last.len === clock) return void ++last.len;
    const mark: Mark = { kind: "replacement", client, clock, len: 1 };
    this.marks.push(mark);
    this.open.set(client, mark);
  }

  /** Marks the container `id` and its initial `content`. */
  created({ client, clock }: Y.ID, content: Units, was?: string): void {
    this.marks.push({
      kind: "creation",
      client,
      clock,
      len: 1,
      content,
      ...(was !== undefined && { was }),
    });
  }

  /** Removes and returns the marks of the update that has `ids`. */
  take(ids: Ids[]): Mark[] {
    if (this.marks.length === 0) return [];
    const ranges = new Map(ids.map((range) => [range.client, range]));
    const taken = clipped(this.marks, (client) => [
      ranges.get(client)?.from ?? 0,
      ranges.get(client)?.to ?? 0,
    ]);
    this.keep((client) => [ranges.get(client)?.to ?? 0, Infinity]);
    return taken;
  }

  /** Drops the marks of a transaction that was rolled back, since its IDs are used again. */
  rolledBack(): void {
    this.keep((client) => [0, Y.getState(this.doc.store, client)]);
  }

  /** Two texts in the place of one element merge. */
  private replacedByText({ id, left, content }: Y.Item): void {
    const text = content.getContent()[0] as Y.Text;
    const old: unknown = left?.content.getContent().at(-1);
    const first = text._start?.id ?? id;
    let len = 0;
    for (let item = text._start; item; item = item.right) len += item.length;
    this.created(
      id,
      { client: first.client, clock: first.clock, len },
      old === text.toString() && len === text.length ? (old as string) : undefined,
    );
  }

  private keep(range: (client: number) => [number, number]): void {
    this.marks = clipped(this.marks, range);
    this.open.clear();
  }
}

/** Finds the marks of each edit of a batch without a pass over all marks. */
export class MarkIndex {
  /** By client, in the order of their clocks. Each range extends to the furthest end so far, since marks may overlap. */
  private readonly ranges = new Map<number, { clock: number; len: number; mark: Mark }[]>();

  constructor(marks: Mark[]) {
    for (const mark of marks.slice().sort((a, b) => a.clock - b.clock)) {
      const { client, clock, len } = mark;
      const ranges = listIn(this.ranges, client);
      const last = ranges.at(-1);
      ranges.push({ clock, len: Math.max(len, last ? last.clock + last.len - clock : 0), mark });
    }
  }

  /** The parts of the marks whose units are in `update`. */
  marksIn(update: Uint8Array): Mark[] {
    if (this.ranges.size === 0) return [];
    return idsOf(update).flatMap(({ client, from, to }) => {
      const ranges = this.ranges.get(client) ?? [];
      const marks = [];
      for (
        let at = firstEndingAfter(ranges, from);
        at < ranges.length && ranges[at]!.clock < to;
        ++at
      )
        marks.push(ranges[at]!.mark);
      return clipped(marks, () => [from, to]);
    });
  }
}

/** The marks of `update`, which was merged from several. They do not grow with the number of overwrites. */
export function mergeMarks(update: Uint8Array, marks: Mark[]): Mark[] {
  if (marks.length === 0) return [];
  const containers = new Set(
    Y.decodeUpdate(update).structs.flatMap((struct) =>
      (struct as Y.Item).content instanceof Y.ContentType ? idKey(struct.id) : [],
    ),
  );
  const creations = marks.filter((mark) => mark.kind === "creation" && containers.has(idKey(mark)));
  const { clients } = deletionsFrom(marks.filter(({ kind }) => kind === "replacement"));
  const replacements = [...clients].flatMap(([client, ranges]) =>
    ranges.map(({ clock, len }): Mark => ({ kind: "replacement", client, clock, len })),
  );
  return [...creations, ...replacements];
}

/** Marks the containers in `state`, which one client has written to an empty root map. */
export function creationsIn(state: Uint8Array): Mark[] {
  const structs = Y.decodeUpdate(state).structs as Y.Item[];
  const members = structs.filter(({ parent }) => typeof parent === "string");
  const end = (at: number): number => members[at + 1]?.id.clock ?? structs.at(-1)!.lastId.clock + 1;
  return members.flatMap(({ id: { client, clock }, content }, at): Mark[] =>
    content instanceof Y.ContentType
      ? [
          {
            kind: "creation",
            client,
            clock,
            len: 1,
            content: { client, clock: clock + 1, len: end(at) - clock - 1 },
          },
        ]
      : [],
  );
}

/** The field `tentative` of an update. */
export function encodeMarks(marks: Mark[], more: Units[], declared?: Declaration): Uint8Array {
  // The unit of client 0 is kReappliesMark, which src/crdt/harmful_removals.hpp explains.
  const units = marks.flatMap((mark) =>
    mark.kind === "creation" ? [mark, mark.content, { client: 0, clock: 1e6, len: 1 }] : [mark],
  );
  const set = updateOf([], deletionsFrom([...units, ...more])).subarray(1);
  if (!declared) return set;
  const numbers = declared.moves.flatMap(({ from, to }) => [
    from.client,
    from.clock,
    to.client,
    to.clock,
  ]);
  return encoding.encode((encoder) => {
    encoding.writeUint8Array(encoder, set);
    for (const number of [Number(declared.isComplete), declared.moves.length, ...numbers])
      encoding.writeVarUint(encoder, number);
  });
}

/** Returns `marks` without the copies of `moves`. A copy that yielded to a rival would take the moved record along. */
export function withoutCopies(marks: Mark[], moves: Move[]): Mark[] {
  const copies = deletionsFrom(moves.map(({ to }) => unitAt(to)));
  return marks.flatMap((mark): Mark[] =>
    mark.kind === "creation"
      ? [mark]
      : outside([mark], copies).map((units) => ({ ...mark, ...units })),
  );
}

function clipped(marks: Mark[], range: (client: number) => [number, number]): Mark[] {
  return marks.flatMap((mark) => {
    const [from, to] = range(mark.client);
    const clock = Math.max(from, mark.clock);
    const len = Math.min(to, mark.clock + mark.len) - clock;
    return len > 0 ? [{ ...mark, clock, len }] : [];
  });
}
