// Leaves out the writes of a report that its other writes take back. A report neither lists nor repeats those.
import * as Y from "yjs";
import { listIn } from "../../base/maps.js";
import { itemsIn } from "../../document/insertions.js";
import { itemAt, structsIn } from "../../document/updates.js";
import { textOf, valueOf } from "../../document/version.js";
import type { Type } from "../../document/version.js";
import type { TracedWrite } from "../writes.js";
import { changeOf } from "./patch_builder.js";
import type { Span } from "./timeline.js";

/** Returns those of `writes` that are cancelled. They must have origins in `doc`, which is that of the span's versions. */
export function cancelledWrites(
  writes: TracedWrite[],
  doc: Y.Doc,
  { before, after, isKept, isTransient }: Span,
): Set<TracedWrite> {
  const isVoid = (item: Y.Item): boolean => isKept(item) || isTransient(item);

  /** By the new value of a member. Many writes may be inside one. */
  const equal = new Map<Y.Item, boolean>();
  const endsAsItWas = (item: Y.Item): boolean => {
    if (item.parentSub === null) return false;
    if (before.shows(item) === after.shows(item) && !isVoid(item)) return false;
    const [old, now] = changeOf(item.parent as Type, item.parentSub, before, after);
    if (!old?.countable || !now) return !old && !now && isVoid(item);
    if (!equal.has(now))
      equal.set(now, textOf(before.typed(valueOf(old))) === textOf(after.typed(valueOf(now))));
    return equal.get(now)!;
  };

  const isInCancelled = ({ _item: holder }: Type): boolean =>
    holder !== null &&
    (isVoid(holder) || endsAsItWas(holder) || isInCancelled(holder.parent as Type));

  const cancelled = new Set<TracedWrite>();
  const voidSplices = new Map<Type, TracedWrite[]>();
  const listed = new Set<Type>();
  for (const write of writes) {
    const { id } = write.origin!;
    const item = itemAt(doc, id);
    if (!item) continue;
    const type = item.parent as Type;
    if (isInCancelled(type) || endsAsItWas(item)) cancelled.add(write);
    else if (write.type === "splice") {
      // An empty splice stands for changes of formats.
      const len = write.removed || write.inserted.length || 1;
      if (!structsIn(doc, { ...id, len }).every((each) => isVoid(each as Y.Item))) listed.add(type);
      else listIn(voidSplices, type).push(write);
    }
  }
  // A list or text that has changed needs a write. After a redo, that may be the removal of a copy.
  const hasChanged = (type: Type): boolean =>
    [...itemsIn(type)].some((item) => before.shows(item) !== after.shows(item));
  for (const [type, splices] of voidSplices)
    if (listed.has(type) || !hasChanged(type)) for (const write of splices) cancelled.add(write);
  return cancelled;
}
