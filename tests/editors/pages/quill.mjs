// Quill 2 with y-quill and quill-cursors.
import Quill from "quill";
import QuillCursors from "quill-cursors";
import { QuillBinding } from "y-quill";
import * as Y from "yjs";
import { onUndoKeys } from "./undo_keys.mjs";

Quill.register("modules/cursors", QuillCursors.default ?? QuillCursors);

export function bind(element, { doc, awareness }, name) {
  awareness.setLocalStateField("user", { name });
  const quill = new Quill(element, { modules: { cursors: true, toolbar: false } });
  quill.root.style.whiteSpace = "pre-wrap";
  const text = doc.getText("quill");
  const binding = new QuillBinding(text, quill, awareness);
  const undoManager = new Y.UndoManager(text, { trackedOrigins: new Set([binding]) });
  onUndoKeys(element, undoManager);
  return { text: () => quill.getText().trimEnd(), carets: ".ql-cursor", endStep: () => undoManager.stopCapturing() };
}
