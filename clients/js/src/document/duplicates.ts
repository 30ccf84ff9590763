// Copies a document for a new object.
import * as Y from "yjs";
import { stateOf } from "./incarnation.js";
import { documentOf, updateOf } from "./updates.js";
import { isViewMark } from "./view_mark.js";

/** The documents that `editorDocument` has made. */
export const editorDocuments = new WeakSet<Y.Doc>();

/** A document with the content and the IDs of `doc`, but without the marks that name its object and view. */
export function duplicateOf(doc: Y.Doc): Y.Doc {
  const { structs, ds } = Y.decodeUpdate(stateOf(doc));
  const isContent = (client: number): boolean => !isViewMark(client, Y.getState(doc.store, client));
  const clients = new Map([...ds.clients].filter(([client]) => isContent(client)));
  const content = structs.filter(({ id }) => isContent(id.client));
  return documentOf([updateOf(content, { clients })]);
}
