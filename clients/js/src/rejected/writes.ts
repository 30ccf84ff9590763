// Describes an update by paths and values, so that a program can inspect an edit that was undone.
import * as Y from "yjs";
import { listIn } from "../base/maps.js";
import type { Path } from "../document/changes.js";
import { keyMemberOf } from "../document/element_index.js";
import {
  deletionsOf,
  hasContent,
  idKey,
  insertionsOf,
  placeKey,
  unitsOf,
} from "../document/insertions.js";
import type { Insertion, Place } from "../document/insertions.js";
import { Paths } from "../document/paths.js";
import type { Location } from "../document/paths.js";
import {
  contains,
  deleteSetOf,
  idsOf,
  inside,
  itemAt,
  rangeOf,
  unitsIn,
} from "../document/updates.js";
import { CURRENT, valueOf } from "../document/version.js";
import type { Type } from "../document/version.js";
import type { Edit } from "../queue/edit.js";
import { elementsOf } from "../queue/parts.js";
import type { Restoration } from "../writing/restorations.js";
import type { Effect } from "./resume/timeline.js";

/** A place inside a record. */
export interface RecordPath {
  /** The value of the record's `id`, `_id`, `uuid`, `guid` or `key`. */
  key: string | number;
  /** Starts at the record. Empty if the write removes the record. */
  path: Path;
}

/**
 * One write of an edit. `root` is "data" unless the write went to another root type. `path` leads to
 * the member, or for a splice to the list or text. Both are empty if the place no longer exists.
 * `record` names the innermost list element with a key, since an index may mean another one by now.
 */
export type Write = { root: string; path: Path; record?: RecordPath } & (
  | { type: "set"; value: unknown }
  | { type: "delete" }
  | { type: "splice"; index: number; removed: number; inserted: unknown[] | string }
);

/** @internal */
export const isRemoval = (write: Write): boolean =>
  write.type === "delete" || (write.type === "splice" && write.removed > 0);

/** @internal The part of some updates, which `doc` has applied, that a report describes. */
export interface WriteSource extends Effect {
  doc: Y.Doc;
  updates: Uint8Array[];
  /** The edits that have those updates. Without them, each update is one edit. */
  edits?: Edit[];
  /** If the writes were overtaken: the IDs of the records that another client has moved or removed. */
  gone?: string[];
  /** What the updates restore, if they have left the queue. */
  restored?: Restoration[];
}

/** @internal A write that knows where it comes from, until `Notices` reports it. */
export type TracedWrite = Write & {
  /** `id` is a unit that the write inserts or deletes. Overtaken writes have a `group`. */
  origin?: { source: WriteSource; id: Y.ID; group?: string };
};

/** Selects writes by the ID of what they insert or delete. */
export interface WriteFilter {
  inserted(id: Y.ID, length: number): boolean;
  deleted(id: Y.ID): boolean;
}

const ALL: WriteFilter = { inserted: () => true, deleted: () => true };

/** Locates a struct whose place the document does not know. */
export type Locator = (struct: Y.Item) => (Location & Pick<Place, "key">) | undefined;

/** The selected insertions by their place. */
interface Nesting {
  /** What is inside a selected insertion, by the ID of that container. */
  children: Map<string, Insertion[]>;
  /** The content that is inside no other. Each is one write. */
  outermost: Insertion[];
  /** The formats in texts that existed before. */
  formats: Insertion[];
}

function nestingOf(insertions: Insertion[], selected: Set<string>): Nesting {
  const children = new Map<string, Insertion[]>();
  const outermost: Insertion[] = [];
  const formats: Insertion[] = [];
  for (const insertion of insertions) {
    const parent = insertion.parent instanceof Y.ID ? idKey(insertion.parent) : "";
    if (selected.has(parent)) listIn(children, parent).push(insertion);
    else if (selected.has(idKey(insertion.struct.id)))
      (insertion.struct.countable ? outermost : formats).push(insertion);
  }
  return { children, outermost, formats };
}

/** The writes of `update`, which `doc` has applied. */
export function writesOf(
  update: Uint8Array,
  doc: Y.Doc,
  filter = ALL,
  elsewhere?: Locator,
): TracedWrite[] {
  // Only some of the elements that were appended together may be selected.
  const isMixed = ({ struct, key }: Insertion): boolean =>
    key === null &&
    filter !== ALL &&
    struct.content instanceof Y.ContentAny &&
    new Set(unitsOf(struct).map((id) => filter.inserted(id, 1))).size > 1;
  const decoded = Y.decodeUpdate(update);
  const insertions = insertionsOf(update, doc, decoded)
    .filter(hasContent)
    .flatMap((each) =>
      isMixed(each) ? elementsOf(each.struct).map((struct) => ({ ...each, struct })) : [each],
    );
  const selected = new Set(
    insertions
      .filter(({ struct }) => filter.inserted(struct.id, struct.length))
      .map(({ struct }) => idKey(struct.id)),
  );
  const { children, outermost, formats } = nestingOf(insertions, selected);

  const paths = new Paths(doc);
  const { structs, ds } = decoded;
  const chosen = insertions.filter(
    ({ struct, parent }) =>
      selected.has(idKey(struct.id)) || (parent instanceof Y.ID && selected.has(idKey(parent))),
  );
  const source: WriteSource = {
    doc,
    updates: [update],
    inserted: [...chosen.map(({ struct }) => rangeOf(struct)), ...inside(structs.map(rangeOf), ds)],
    deleted: unitsIn(ds),
  };
  const writes: Write[] = [];
  const described = new Set<string>();
  const add = (write: Write, place: Place, id: Y.ID): void => {
    nameRecord(write, place, doc);
    writes.push(write);
    // Not enumerable, since writes are compared by their content.
    Object.defineProperty(write, "origin", { value: { source, id }, configurable: true });
    described.add(placeKey(place));
  };
  for (const insertion of outermost) {
    const values = valuesOf(insertion, children);
    const { struct } = insertion;
    const here = { ...paths.locate(insertion), key: insertion.key };
    const { root, path, key } = (here.root === "" && elsewhere?.(struct)) || here;
    const inserted = struct.content instanceof Y.ContentString ? struct.content.str : values;
    add(
      key === null
        ? { type: "splice", root, path, index: paths.indexOf(struct.id), removed: 0, inserted }
        : { type: "set", root, path, value: values.at(-1) },
      insertion,
      struct.id,
    );
  }
  const ids = idsOf(update);
  const overwritten = new Set(insertions.map(placeKey));
  let previous: Y.Item | null = null;
  for (const deletion of deletionsOf(update, doc)) {
    if (contains(ids, deletion.id) || !filter.deleted(deletion.id)) continue;
    const item = itemAt(doc, deletion.id);
    const last = writes.at(-1);
    if (deletion.key !== null) {
      if (!overwritten.has(placeKey(deletion)))
        add({ type: "delete", ...paths.locate(deletion) }, deletion, deletion.id);
    } else if (item === previous && last?.type === "splice") {
      ++last.removed;
    } else {
      add(
        {
          type: "splice",
          ...paths.locate(deletion),
          index: paths.indexOf(deletion.id),
          removed: 1,
          inserted: [],
        },
        deletion,
        deletion.id,
      );
    }
    previous = item;
  }
  // A text in which only formats have changed gets an empty splice.
  for (const format of formats) {
    if (!described.has(placeKey(format)))
      add(
        {
          type: "splice",
          ...paths.locate(format),
          index: paths.indexOf(format.struct.id),
          removed: 0,
          inserted: "",
        },
        format,
        format.struct.id,
      );
  }
  return writes;
}

/** @internal The writes of `edits`, which `doc` has applied, for one report. They share their source. */
export function writesOfAll(edits: Edit[], doc: Y.Doc): TracedWrite[] {
  const writes = edits.flatMap(({ update, places }) =>
    writesOf(update, doc, ALL, ({ id }) => places?.get(idKey(id))),
  );
  const source: WriteSource = {
    doc,
    updates: edits.map(({ update }) => update),
    edits,
    inserted: [...new Set(writes.map(({ origin }) => origin!.source))].flatMap(
      ({ inserted }) => inserted,
    ),
    // A removal inside a container that was removed later has no write.
    deleted: edits.flatMap(({ update }) => unitsIn(deleteSetOf(update))),
    restored: edits.flatMap(({ restored }) => restored ?? []),
  };
  for (const { origin } of writes) origin!.source = source;
  return writes;
}

/** @internal Sets the `record` of a write at a place of `doc`, if it has one. */
export function nameRecord(
  write: Write,
  { parent, key }: Place,
  doc: Y.Doc,
  version = CURRENT,
): void {
  const { path } = write;
  let depth = path.length - (key === null ? 0 : 1);
  for (
    let item = parent instanceof Y.ID ? itemAt(doc, parent) : null;
    item;
    item = (item.parent as Type)._item, --depth
  ) {
    const member = item.parentSub === null && keyMemberOf(valueOf(item), version);
    if (member) return void (write.record = { key: member[1], path: path.slice(depth) });
  }
}

/** The values of an insertion as its update wrote them. */
function valuesOf({ struct }: Insertion, children: Map<string, Insertion[]>): unknown[] {
  if (struct.content instanceof Y.ContentDoc) return [{ guid: struct.content.doc.guid }];
  if (!(struct.content instanceof Y.ContentType)) return struct.content.getContent();
  const members = new Map<string, unknown>();
  const [ids, elements]: [string[], unknown[]] = [[], []];
  for (const child of children.get(idKey(struct.id)) ?? []) {
    const values = valuesOf(child, children);
    if (child.key !== null) members.set(child.key, values.at(-1));
    if (child.key !== null || !child.struct.countable) continue;
    const { origin, rightOrigin } = child.struct;
    const left = origin ? ids.lastIndexOf(idKey(origin)) : -1;
    let at = left >= 0 || (rightOrigin && !origin) ? left + 1 : ids.length;
    unitsOf(child.struct).forEach((id, unit) => {
      ids.splice(at, 0, idKey(id));
      elements.splice(at++, 0, values[unit]);
    });
  }
  const { type } = struct.content;
  if (type instanceof Y.Map) return [Object.fromEntries(members)];
  return [type instanceof Y.Text ? elements.join("") : elements];
}
