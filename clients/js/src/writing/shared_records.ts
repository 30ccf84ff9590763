// Keeps undo from removing a record that is not this user's alone, once another user has written in it.
// src/syncline/undo/shared_records.hpp does the same.
import * as Y from "yjs";
import { itemsIn } from "../document/insertions.js";
import { hasTrait } from "../document/traits.js";
import {
  deletionsFrom,
  itemAt,
  outside,
  rangeOf,
  structsIn,
  unitsIn,
} from "../document/updates.js";
import type { Units } from "../document/updates.js";
import { latestCopy } from "./restorations.js";

type Step = Y.UndoManager["undoStack"][number];

export const isSharedRecord = (struct: unknown): struct is Y.Item =>
  struct instanceof Y.Item &&
  struct.content instanceof Y.ContentType &&
  hasTrait(struct.content.type, "shared record");

/** The units inside `item` at any depth, deleted or not. */
export function unitsWithin({ content }: Y.Item): Units[] {
  return content instanceof Y.ContentType
    ? [...itemsIn(content.type)].flatMap((item) => [rangeOf(item), ...unitsWithin(item)])
    : [];
}

/** Takes the shared records that are in use, with their content, out of `step`. */
export function spareSharedRecords(
  step: Step,
  doc: Y.Doc,
  isOwn: (client: number, doc: Y.Doc) => boolean,
): void {
  const records = unitsIn(step.insertions)
    .flatMap((units) => structsIn(doc, units))
    .filter(isSharedRecord)
    .filter(({ id }) => {
      const record = itemAt(doc, latestCopy(doc, id));
      // Deleted content counts too, since its author may redo it.
      return (
        record && !record.deleted && unitsWithin(record).some(({ client }) => !isOwn(client, doc))
      );
    });
  if (records.length === 0) return;
  const spared = deletionsFrom(records.flatMap((item) => [rangeOf(item), ...unitsWithin(item)]));
  for (const part of ["insertions", "deletions"] as const)
    step[part] = deletionsFrom(outside(unitsIn(step[part]), spared));
}
