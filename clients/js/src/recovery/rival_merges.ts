// Merges tentative writes into their rivals: the values that other clients have put in the same place.
//
// Yjs would keep only one of two containers that were created under one key, and both of two
// elements that replace the same one.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { idKey, valueAt } from "../document/insertions.js";
import { deletionsFrom, itemAt, unitsIn } from "../document/updates.js";
import type { Deletions, Units } from "../document/updates.js";
import type { Creation } from "../writing/tentative/marks.js";
import { mergeCreation, structFinderOf } from "../writing/tentative/merge.js";
import type { Merge, StructFinder, Yield } from "../writing/tentative/merge.js";
import { sameKind } from "../writing/tentative/rivals.js";
import type { Edit } from "../queue/edit.js";
import type { AbsentUnits } from "./absent_units.js";
import type { DocumentPair } from "./document_pair.js";
import { uneditedUnits } from "./dropped_defaults.js";
import { RivalValues, UNPLACED } from "./rival_values.js";
import type { Target, Type } from "./targets.js";

export class RivalMerges {
  private readonly rivals: RivalValues;
  /** The creations that were merged into a rival. */
  readonly merged: Creation[] = [];
  /** The edits that have those creations, or a counter's rejected amount. A stale tab's later edits depend on them. */
  readonly mergedEdits = new Set<Edit>();
  /** The initial content that has yielded to deleted content of a rival. */
  readonly dropped: Units[] = [];
  /** The edits whose creation does not merge into its rival: it is another record, has lost a claim, or was replaced since. */
  readonly overwriting = new Set<Edit>();
  /** The units that the old document has deleted, and for whose restored copies they stand. */
  surviving: Deletions = deletionsFrom([]);

  constructor(
    private readonly docs: DocumentPair,
    private readonly absent: AbsentUnits,
  ) {
    this.rivals = new RivalValues(docs.before, docs.ids, docs.targets, docs.context);
  }

  /** Makes the tentative units of `edit` yield to their rivals. Returns how many rivals there are. */
  yieldToRivals(edit: Edit, structs: Y.Item[], ds: Deletions): number {
    const { before, ids } = this.docs;
    let found = 0;
    let within: StructFinder | undefined;
    const creations = new Map(
      edit.marks.flatMap((mark) =>
        mark.kind === "creation" ? [[idKey(mark), mark] as const] : [],
      ),
    );
    const replacements = deletionsFrom(edit.marks.filter(({ kind }) => kind === "replacement"));
    const tombstones = new Map(
      structs
        .filter(({ lastId }) => Y.isDeleted(ds, lastId))
        .map((struct) => [idKey(struct.lastId), struct]),
    );
    for (const struct of structs) {
      const { id, content } = struct;
      // The target of a struct that the old document lacks leads to those of later ones.
      if (!itemAt(before, id)) this.docs.targetOf(struct, edit, id);
      if (edit.marks.length === 0 || !this.docs.isAbsent(struct)) continue;
      const creation = creations.get(idKey(id));
      const target =
        creation || Y.isDeleted(replacements, id) ? this.docs.targetOf(struct, edit, id) : null;
      if (!target) continue;
      this.spareText(struct, creation, target);
      const rival =
        target.key === null
          ? this.rivals.ofElement(struct, target.parent, tombstones)
          : this.rivals.ofMember(target, this.absent.withOriginals(unitsIn(ds)));
      if (rival !== undefined) ++found;
      if (rival === UNPLACED) this.absent.undone.add(idKey(id));
      else if (creation && sameKind(content.getContent()[0], rival))
        this.merge(
          creation,
          struct.origin,
          edit,
          rival as Type,
          (within ??= structFinderOf(edit.update)),
        );
      else if (target.key === null && rival !== undefined) ids.give(id, null);
    }
    return found;
  }

  /** Whether a later edit has deleted the member that `old` sets, or created it again. Then `old` must not take another client's value along. */
  leavesRival(old: Y.Item, isContainer: boolean): boolean {
    const last = old.parentSub === null ? old : (old.parent as Type)._map.get(old.parentSub)!;
    return (
      last.deleted ||
      (last !== old && isContainer && Y.isDeleted(this.docs.context.queue.tentative, last.id))
    );
  }

  /** A string that `struct` converts may have yielded to the rival's text, which its deletion must not remove. */
  private spareText(struct: Y.Item, creation: Creation | undefined, { parent, key }: Target): void {
    const { ids, targets } = this.docs;
    if (creation?.was !== undefined && key !== null && targets.rivals.has(parent))
      ids.give(struct.origin!, null);
  }

  private merge(
    creation: Creation,
    origin: Y.ID | null,
    edit: Edit,
    rival: Type,
    within: StructFinder,
  ): void {
    const { before, doc, ids, targets, context } = this.docs;
    // A creation that a later edit deletes, moves or overwrites for good still merges, since the hub may reject that edit.
    const old = itemAt(before, creation);
    const isReplaced =
      isOverwritten(old) && this.leavesRival(old!, true) && !Y.isDeleted(this.surviving, creation);
    const pairs: Parameters<Yield>[] = [];
    const wasDeleted =
      origin !== null &&
      !ids.yields(origin.client, origin.clock) &&
      Y.compareIDs(ids.find(origin), rival._item!.id);
    const give: Yield = (ours, theirs, value) => {
      // Another tab has already added this unit to the rival, so it would be paired with its own copy.
      if (!ids.find(ours) || ids.yields(ours.client, ours.clock)) pairs.push([ours, theirs, value]);
    };
    const dropped: Units[][] = [];
    const drops = (ours: Y.ID): boolean => {
      const units = !ids.find(ours) && uneditedUnits(before, ours, creation.content);
      if (units) dropped.push(units);
      return Boolean(units);
    };
    // After an earlier creation of this writer, the rival's deleted content may be its own.
    const mayDrop = !targets.rivals.has(rival);
    const merge: Merge = { give, wasDeleted, drops: mayDrop ? drops : undefined };
    const merges = !isReplaced && mergeCreation(creation, within, rival, merge);
    const items = pairs.flatMap(([, theirs]) => (theirs ? [itemAt(doc, theirs)!] : []));
    // Where only the first writer of a member succeeds, the second must get the hub's rejection.
    // An equal value is no change, so it counts only if the rules also forbid replacing the rival.
    const forbids = ({ parent, parentSub }: Y.Item, action: "change" | "remove"): boolean =>
      parentSub !== null && context.rules.forbids(parent as Type, parentSub, action);
    const isFinal = ([, theirs, value]: Parameters<Yield>): boolean => {
      const item = theirs && itemAt(doc, theirs);
      if (!item || item.content instanceof Y.ContentType || !forbids(item, "change")) return false;
      return (
        !equalityDeep(value, valueAt(doc, theirs)) ||
        forbids(item, "remove") ||
        forbids(rival._item!, "change")
      );
    };
    if (!merges || (context.rules.judges && pairs.some(isFinal)))
      return void this.overwriting.add(edit);
    for (const [ours, theirs] of pairs) ids.give(ours, theirs);
    for (const { content } of items)
      if (content instanceof Y.ContentType) targets.rivals.add(content.type);
    for (const units of dropped.flat()) this.dropped.push(units);
    this.merged.push(creation);
    this.mergedEdits.add(edit);
  }
}

/** Whether a later write has replaced `item` in a live container. A concurrent value may also follow it, but has another origin. */
function isOverwritten(item: Y.Item | null): boolean {
  return (
    item?.deleted === true &&
    !(item.parent as Type)._item?.deleted &&
    Y.compareIDs(item.right?.origin ?? null, item.lastId)
  );
}
