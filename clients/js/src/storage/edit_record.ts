// A local edit as it is stored. It names the place of each value, so that it can be reapplied and
// described after another tab has replaced the copy that it was made on.
import * as Y from "yjs";
import { decodeRecord, encodeRecord } from "../base/records.js";
import type { Path } from "../document/changes.js";
import type { Removal } from "../document/paths.js";
import type { Mark } from "../writing/tentative/marks.js";
import type { Edit, Exhaustive } from "../queue/edit.js";

type StoredPlace = [
  id: string,
  parent: string | [client: number, clock: number],
  key: string | null,
  root: string,
  path: Path,
  removal?: Removal,
];

/** The optional members are missing from the records of version 0.2. */
interface EditRecord extends Omit<Edit, "hollow" | "restores" | "marks" | "places" | "original"> {
  incarnation: string;
  view?: string | undefined;
  restores?: boolean;

  marks?: Mark[];
  places?: StoredPlace[];
  /** The records of the original and of its past edits. Their incarnation is empty if it is the same. */
  original?: Uint8Array[] | undefined;
}

export function encodeEdit(edit: Edit, incarnation: string, view: string): Uint8Array {
  const { original } = edit;
  const places = Array.from(
    edit.places ?? [],
    ([id, { parent, key, root, path, removal }]): StoredPlace => {
      const holder: StoredPlace[1] =
        parent instanceof Y.ID ? [parent.client, parent.clock] : parent!;
      return removal ? [id, holder, key, root, path, removal] : [id, holder, key, root, path];
    },
  );
  const inner =
    original &&
    [original, ...original.past].map((edit) => encodeEdit(edit, original.incarnation ?? "", ""));
  const record = {
    update: edit.update,
    relayed: edit.relayed,
    viaView: edit.viaView,
    incarnation,
    restores: edit.restores,
    blind: edit.blind,
    marks: edit.marks,
    wholes: edit.wholes,
    members: edit.members,
    madeIn: edit.madeIn,
    places,
  };
  // All other fields are stored only if they are set.
  const rare: Exhaustive<Omit<EditRecord, keyof typeof record>> = {
    view,
    isUndo: edit.isUndo,
    restored: edit.restored,
    declared: edit.declared,
    unaware: edit.unaware,
    rebased: edit.rebased,
    writer: edit.writer,
    original: inner,
  };
  for (const [name, value] of Object.entries(rare)) if (value) Reflect.set(record, name, value);
  return encodeRecord<EditRecord>(record);
}

export function decodeEdit(bytes: Uint8Array): { edit: Edit; incarnation: string; view: string } {
  const {
    incarnation,
    view = "",
    restores = false,
    marks = [],
    places = [],
    original,
    ...rest
  } = decodeRecord<EditRecord>(bytes);
  const entries = places.map(
    ([id, parent, key, root, path, removal]) =>
      [
        id,
        {
          parent: typeof parent === "string" ? parent : Y.createID(...parent),
          key,
          root,
          path,
          removal,
        },
      ] as const,
  );
  const [inner, ...past] = original?.map(decodeEdit) ?? [];
  return {
    edit: {
      ...rest,
      restores,
      marks,
      places: new Map(entries),
      original: inner && {
        ...inner.edit,
        incarnation: inner.incarnation || undefined,
        past: past.map(({ edit }) => edit),
      },
    },
    incarnation,
    view,
  };
}
