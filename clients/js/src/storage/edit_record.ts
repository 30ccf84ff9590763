// A local edit as it is stored. It names the place of each value, so that it can be reapplied and
// described after another tab has replaced the copy that it was made on.
import * as Y from "yjs";
import type { Path } from "../document/changes.js";
import type { Removal } from "../document/paths.js";
import type { Edit } from "../queue/queue.js";
import type { Mark } from "../writing/tentative/marks.js";
import { decodeRecord, encodeRecord } from "../base/records.js";

type StoredPlace = [
  id: string,
  parent: string | [client: number, clock: number],
  key: string | null,
  root: string,
  path: Path,
  removal?: Removal,
];

/** The optional members are missing from the records of version 0.2. */
interface EditRecord extends Pick<
  Edit,
  | "update"
  | "relayed"
  | "viaView"
  | "wholes"
  | "declared"
  | "members"
  | "isUndo"
  | "restored"
  | "madeIn"
  | "unaware"
  | "rebased"
  | "writer"
> {
  incarnation: string;
  view?: string;
  restores?: boolean;
  blind?: boolean | undefined;
  marks?: Mark[];
  places?: StoredPlace[];
  /** The records of the original and of its past edits. Their incarnation is empty if it is the same. */
  original?: Uint8Array[];
}

export function encodeEdit(
  {
    update,
    relayed,
    viaView,
    restores,
    isUndo,
    restored,
    blind,
    marks,
    wholes,
    declared,
    members,
    madeIn,
    unaware,
    rebased,
    writer,
    original,
    places: known,
  }: Edit,
  incarnation: string,
  view: string,
): Uint8Array {
  const places = Array.from(
    known ?? [],
    ([id, { parent, key, root, path, removal }]): StoredPlace => {
      const holder: StoredPlace[1] =
        parent instanceof Y.ID ? [parent.client, parent.clock] : parent!;
      return removal ? [id, holder, key, root, path, removal] : [id, holder, key, root, path];
    },
  );
  const inner =
    original &&
    [original, ...original.past].map((edit) => encodeEdit(edit, original.incarnation ?? "", ""));
  const rare = {
    ...(view && { view }),
    ...(isUndo && { isUndo }),
    ...(restored && { restored }),
    ...(declared && { declared }),
    ...(unaware && { unaware }),
    ...(rebased && { rebased }),
    ...(writer && { writer }),
    ...(inner && { original: inner }),
  };
  return encodeRecord<EditRecord>({
    update,
    relayed,
    viaView,
    incarnation,
    restores,
    blind,
    marks,
    wholes,
    members,
    madeIn,
    places,
    ...rare,
  });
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
