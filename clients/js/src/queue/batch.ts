// Merges queued edits into batches, which are stored and sent as one update. A batch keeps its members,
// so that it can be divided if the hub rejects it. docs/internals/decisions/0095-whole-edits.md has the reasons.
import * as Y from "yjs";
import { idKey, idsIn } from "../document/insertions.js";
import {
  deleteSetOf,
  deletionsFrom,
  inside,
  mergeUpdates,
  outside,
  rangeOf,
  structsIn,
  unitAt,
  unitsIn,
  unitsInserted,
  updateOf,
} from "../document/updates.js";
import type { Deletions, Struct, Units } from "../document/updates.js";
import type { Move } from "../writing/move_log.js";
import { MarkIndex, mergeMarks } from "../writing/tentative/marks.js";
import type { Mark } from "../writing/tentative/marks.js";
import { queued } from "./edit.js";
import type { Member, Queued } from "./edit.js";
import { partsOf } from "./parts.js";
import { squash } from "./squash.js";
import { editsOf, hasSeveralUnits, mergeWholes, overwritesIn } from "./wholes.js";

/** Groups `items` into runs of neighbours that are all `mergeable`, of at most `bytesMax` together. */
export function runsOf(
  items: Queued[],
  bytesMax: number,
  mergeable: (item: Queued) => boolean,
): Queued[][] {
  const runs: Queued[][] = [];
  let bytes = 0;
  for (const item of items) {
    const last = runs.at(-1)?.at(-1);
    // Two tabs' edits may be concurrent, and the hub must see them one after the other.
    const joins =
      last &&
      last.writer === item.writer &&
      [last, item].every(
        (each) =>
          !each.fixed &&
          !each.relayed &&
          !each.original &&
          !each.restored &&
          !each.declared?.moves.length &&
          mergeable(each),
      );
    if (joins && bytes + item.update.length <= bytesMax) {
      runs.at(-1)?.push(item);
      bytes += item.update.length;
    } else {
      runs.push([item]);
      bytes = item.update.length;
    }
  }
  return runs;
}

/**
 * The `items` that remove an older container in which they have written. In one batch with such a removal, the hub
 * would not check those writes, and an undo would later restore a forbidden one. `doc` has applied the items.
 */
export function removalsOfEdited(items: Queued[], doc: Y.Doc): Queued[] {
  const written = deletionsFrom(items.flatMap(({ update }) => unitsInserted(update)));
  const lacksContainer = (struct: Struct): boolean =>
    !(struct instanceof Y.Item) || !!(struct.parent as Y.AbstractType<unknown>)._item?.deleted;
  return items.filter(({ update }) => {
    const deleted = unitsIn(deleteSetOf(update));
    return (
      outside(deleted, written).length > 0 &&
      inside(deleted, written).some((units) => structsIn(doc, units).some(lacksContainer))
    );
  });
}

/** One item that does what a run of them does. With `doc`, which has applied them, it drops overwritten values. */
export function batchOf(run: Queued[], doc?: Y.Doc): Queued {
  if (run.length === 1) return run[0]!;
  const marks = run.flatMap((item) => item.marks);
  const all = run.flatMap(
    ({ members, update, viaView, wholes, isUndo, blind, declared }) =>
      members ?? [
        {
          update,
          viaView,
          wholes,
          blind,
          ...(isUndo && { isUndo }),
          ...(declared && { declared }),
        },
      ],
  );
  const members = doc ? squashOverwritten(all, marks, doc) : all;
  const update = mergeUpdates(
    (members.length < all.length ? members : run).map((each) => each.update),
  );
  return {
    ...run[0]!,
    update,
    members,
    wholes: undefined,
    declared: declaredBy(run),
    isUndo: undefined,
    marks: mergeMarks(update, marks),
    arrived: run.flatMap(({ arrived }) => arrived ?? []),
    places: new Map(run.flatMap(({ places }) => [...(places ?? [])])),
    viaView: run.some(({ viaView }) => viaView),
    madeIn: run.find(({ madeIn }) => madeIn)?.madeIn,
    keys: run.flatMap(({ keys }) => keys),
  };
}

/** The declaration of several edits without moves. */
const declaredBy = (edits: Member[]): Member["declared"] =>
  edits.every(({ declared }) => declared?.isComplete) ? edits[0]!.declared : undefined;

/**
 * The members of a batch, or the edits of a turn. Null if `item`, which `doc` has applied, is one edit.
 * They share its records in the storage, until the rebuild replaces those.
 */
export function divide(item: Queued, doc: Y.Doc): Queued[] | null {
  const items = (
    edits: (Partial<Queued> & Pick<Queued, "update">)[],
    arrived: Units[],
  ): Queued[] => {
    const index = new MarkIndex(item.marks);
    // A spread would give each item a hidden class of its own in V8, which slows every pass over the queue.
    return edits.map((edit, at) =>
      Object.assign(
        queued(item, 0),
        item,
        {
          members: undefined,
          sequence: 0,
          arrived: at === 0 ? arrived : [],
          marks: index.marksIn(edit.update),
        },
        edit,
      ),
    );
  };
  if (item.members) return items(item.members, item.arrived ?? []);
  if (!item.viaView && !item.relayed) return null;
  const { declared } = item;
  const sources = deletionsFrom(declared?.moves.map(({ from }) => unitAt(from)) ?? []);
  const movesFrom = new Map(declared?.moves.map((move) => [idKey(move.from), move]));
  const movesIn = (deletes: Units[]): Move[] =>
    inside(deletes, sources)
      .flatMap(idsIn)
      .map((id) => movesFrom.get(idKey(id))!);
  const parts = item.wholes
    ? editsOf(item.update, item.wholes, deletionsFrom(item.marks), sources, doc)
    : partsOf(item.update, doc, item.viaView);
  if (parts.filter(({ head, structs }) => head || structs.length === 0).length < 2) return null;
  // The elements of one struct have one recorded place.
  const places = item.places && new Map(item.places);
  for (const { id, origin } of places
    ? parts.flatMap(({ structs }) => structs.filter((struct) => struct instanceof Y.Item))
    : []) {
    const place = origin && places?.get(idKey(origin));
    if (place && !places!.has(idKey(id))) places!.set(idKey(id), place);
  }
  const edits = parts.map(({ head, structs, deletes, hollow }) => ({
    update: updateOf(structs, deletionsFrom(deletes)),
    wholes: [
      unitsIn(
        deletionsFrom([
          ...structs.filter((struct) => struct instanceof Y.Item).map(rangeOf),
          ...deletes,
        ]),
      ),
    ],
    // Without a value, it has removed the copies again.
    declared: declared && { ...declared, moves: head ? movesIn(deletes) : [] },
    hollow: hollow && !item.restores,
    places,
    fixed: true,
    setbacks: 0,
  }));
  // The copy had all that the turn deleted, also what no part names.
  return items(edits, [
    ...(item.arrived ?? []),
    ...(item.relayed ? [] : unitsIn(deleteSetOf(item.update))),
  ]);
}

/** A member, with the units that it leaves in the document and the earlier ones that it deletes. */
interface Change extends Member {
  added: Units[];
  removed: Units[];
}

function changeOf(member: Member): Change {
  const { structs, ds } = Y.decodeUpdate(member.update);
  const own = deletionsFrom(structs.map(rangeOf));
  return { ...member, added: outside(unitsIn(own), ds), removed: outside(unitsIn(ds), own) };
}

/** Squashes each run of members that later ones have overwritten. The other members stay as they were made. */
function squashOverwritten(members: Member[], marks: Mark[], doc: Y.Doc): Member[] {
  const changes = members.map(changeOf);
  const allAdded = deletionsFrom(changes.flatMap(({ added }) => added));
  const allRemoved = deletionsFrom(changes.flatMap(({ removed }) => removed));
  const isOverwritten = ({ added, removed }: Change): boolean => {
    const overwrites = inside(removed, allAdded).length > 0;
    if (added.length === 0) return overwrites || removed.length === 0;
    // In a chain of overwrites, a member may also add something that stays.
    return overwrites
      ? inside(added, allRemoved).length > 0
      : outside(added, allRemoved).length === 0;
  };
  const marked = deletionsFrom(marks);
  const result: Member[] = [];
  for (let at = 0, end = 0; at < members.length; at = end = Math.max(end, at + 1)) {
    while (end < members.length && isOverwritten(changes[end]!)) ++end;
    result.push(end - at > 1 ? squashed(changes.slice(at, end), marked, doc) : members[at]!);
  }
  return result;
}

/** One member for `run`, in the form of a turn. Its edits that overwrite each other become one whole. */
function squashed(run: Change[], marked: Deletions, doc: Y.Doc): Member {
  const update = squash(run.map((each) => each.update));
  const recorded = run.flatMap(({ wholes, added, removed }) => wholes ?? [[...added, ...removed]]);
  const declared = declaredBy(run);
  const merged = { update, viaView: true, ...(declared && { declared }) };
  if (recorded.length === 0 && marked.clients.size === 0) return { ...merged, wholes: [] };
  // The tombstones are left out, since their ranges would grow with each overwrite.
  const { added, removed } = changeOf({ update, viaView: true });
  const net = deletionsFrom([...added, ...removed]);
  const wholes = mergeWholes([...recorded, ...overwritesIn(update, marked, doc)]).map((whole) =>
    inside(whole, net),
  );
  return { ...merged, wholes: wholes.filter(hasSeveralUnits) };
}
