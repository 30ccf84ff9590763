// Finds the records that another client has moved with all of this client's writes.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { ElementIndex, identityOf } from "../document/element_index.js";
import { documentOf, itemAt } from "../document/updates.js";
import { CURRENT, valueOf } from "../document/version.js";
import type { Type } from "../document/version.js";
import { rootOf } from "./resume/patch_builder.js";

/** Returns a test for whether `updates`, which `doc` lacks, bring an equal copy of a record or of a list element around it. */
export function copiedBy(updates: Uint8Array[], doc: Y.Doc): (record: Y.ID) => boolean {
  const merged = documentOf([Y.encodeStateAsUpdate(doc), ...updates]);
  const roots = new Map<string, ElementIndex>();
  const hasCopy = (record: Type): boolean => {
    const root = Y.findRootTypeKey(rootOf(record));
    if (!roots.has(root)) roots.set(root, new ElementIndex(merged.get(root), CURRENT));
    return roots
      .get(root)!
      .find(identityOf(record, CURRENT))
      .some(
        ({ id, value }) =>
          !itemAt(doc, id) && equalityDeep(CURRENT.json(value), CURRENT.json(record)),
      );
  };
  const isCopied = (item: Y.Item | null): boolean =>
    item !== null &&
    ((item.parentSub === null && hasCopy(valueOf(item) as Type)) ||
      isCopied((item.parent as Type)._item));
  return (record) => isCopied(itemAt(doc, record));
}
