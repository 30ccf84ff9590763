// Finds the queued removals of list elements that another client has moved first. The copy of such an element
// stays in the object, so the remover must be told. src/sync/recovery/overtaken_removals.cpp does the same.
import * as Y from "yjs";
import { isScalar } from "../document/content.js";
import { hasMembers, identityOf, keyMemberOf, memberNamesOf } from "../document/element_index.js";
import type { ElementIndex } from "../document/element_index.js";
import { placeIn } from "../document/insertions.js";
import { Paths } from "../document/paths.js";
import {
  deleteSetOf,
  deletionsFrom,
  inside,
  itemAt,
  outside,
  rangeOf,
  structsIn,
  unitAt,
  unitsIn,
} from "../document/updates.js";
import type { Units } from "../document/updates.js";
import { CURRENT, valueOf } from "../document/version.js";
import type { Element, Type } from "../document/version.js";
import { WriteLog } from "../writing/write_log.js";
import type { Edit } from "../queue/edit.js";
import { groupBy, RecordGroups } from "./overtaken_groups.js";
import type { Described } from "./resume/describe.js";
import { PatchBuilder, rootOf, surroundingsOf } from "./resume/patch_builder.js";
import { Timeline } from "./resume/timeline.js";
import type { History } from "./resume/timeline.js";
import type { TracedWrite } from "./writes.js";

/** A deleted element of a live list. */
export const isRemovedElement = (struct: unknown): struct is Y.Item =>
  struct instanceof Y.Item &&
  struct.deleted &&
  struct.parent instanceof Y.Array &&
  !struct.parent._item?.deleted;

/** The elements that `edits`, which `doc` has applied, remove without moving them. */
export function removedElements(edits: readonly Edit[], doc: Y.Doc): Units[] {
  return edits
    .filter(({ relayed }) => !relayed)
    .flatMap(({ update, declared }) => {
      const deleted = outside(
        unitsIn(deleteSetOf(update)),
        deletionsFrom(declared?.moves.map(({ from }) => unitAt(from)) ?? []),
      );
      return inside(
        deleted,
        deletionsFrom(
          deleted
            .flatMap((units) => structsIn(doc, units))
            .filter(isRemovedElement)
            .map(rangeOf),
        ),
      );
    });
}

/** The elements that both this client and another have removed. */
export class ContestedRemovals {
  private readonly timeline: Timeline;

  /** `local` has the `unsent` edits, and lacks the other client's change. */
  constructor(
    private readonly contested: Units[],
    private readonly local: Y.Doc,
    private readonly unsent: readonly Edit[],
    history: History,
  ) {
    const decoded = unsent
      .filter(({ relayed }) => !relayed)
      .map(({ update }) => Y.decodeUpdate(update));
    const effect = {
      inserted: decoded.flatMap(({ structs }) => structs.map(rangeOf)),
      deleted: decoded.flatMap(({ ds }) => unitsIn(ds)),
    };
    this.timeline = new Timeline(local, history, [effect]);
  }

  /** The removals of those that are back in `merged`, which has the changes of both. `translate` leads to its IDs. `admit` is as in `Notices`. */
  returnedIn(
    merged: Y.Doc,
    admit: (writes: TracedWrite[]) => TracedWrite[],
    translate = (id: Y.ID): Y.ID => id,
  ): Described[] {
    const { doc } = this.timeline;
    const [before, after] = [this.timeline.after(0), this.timeline.after(1)];
    const [old, ours, both] = [
      surroundingsOf(before),
      surroundingsOf(after),
      surroundingsOf(CURRENT),
    ];
    const contested = deletionsFrom(this.contested);
    // An element whose own removal was rejected is back without a move.
    const isUndeleted = ({ id, list }: Element): boolean =>
      list.doc === merged &&
      merged !== this.local &&
      structsIn(this.local, { ...id, len: 1 }).some(({ deleted }) => deleted) &&
      Y.compareIDs(translate(id), id);
    const lists = new Set(
      this.contested
        .flatMap((units) => structsIn(doc, units))
        .flatMap((struct) => (struct instanceof Y.Item ? [struct.parent as Type] : [])),
    );
    const source = { doc, updates: [], inserted: [], deleted: [] as Units[], gone: [] };
    const found = [...lists].flatMap((list) => {
      const root = rootOf(list);
      const mergedRoot = merged.get(Y.findRootTypeKey(root));
      const holder = list._item && itemAt(merged, translate(list._item.id));
      // A removal inside a moved record is an overtaken write.
      if (list._item && holder?.deleted !== false) return [];
      const isBack = ({ id, value }: Element): boolean => {
        // An equal number or boolean is no sign of a move.
        if (!Y.isDeleted(contested, id) || (isScalar(value) && typeof value !== "string"))
          return false;
        const [identity, names] = [identityOf(value, before), memberNamesOf(value, before)];
        const count = (index: ElementIndex, own: unknown): number =>
          index
            .find(identity)
            .filter(
              (each) =>
                (each.list === own || hasMembers(each.value, names, index.version)) &&
                !isUndeleted(each),
            ).length;
        const left = count(ours.indexOf(root), list);
        return (
          left < count(old.indexOf(root), list) &&
          left < count(both.indexOf(mergedRoot), valueOf(holder) ?? mergedRoot)
        );
      };
      const location = new Paths(this.local).locate(placeIn(list, null));
      return before
        .elements(list)
        .filter(isBack)
        .map((element, earlier): [Element, TracedWrite] => {
          source.deleted.push(unitAt(element.id));
          WriteLog.of(this.local).overtakenRemovals.push(unitAt(element.id));
          const key = keyMemberOf(element.value, before)?.[1];
          return [
            element,
            {
              type: "splice",
              ...location,
              index: element.index - earlier,
              removed: 1,
              inserted: [],
              origin: { source, id: element.id },
              ...(key !== undefined && { record: { key, path: [] } }),
            },
          ];
        });
    });
    const fresh = new Set(admit(found.map(([, write]) => write)));
    const removals = found.filter(([, write]) => delete write.origin && fresh.has(write));
    const groups = new RecordGroups(
      removals.map(([{ id }]) => id),
      this.unsent,
      doc,
    );
    return groupBy(removals, ([{ id }]) => groups.groupOf(id)).map((group) => {
      const builder = new PatchBuilder(before, after, old);
      for (const [element] of group) builder.addRemoval(element);
      return { writes: group.map(([, write]) => write), patch: builder.finish(doc, false) };
    });
  }
}
