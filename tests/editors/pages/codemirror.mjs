// CodeMirror 6 with y-codemirror.next.
import { EditorView, keymap } from "@codemirror/view";
import { yCollab, yUndoManagerKeymap } from "y-codemirror.next";
import * as Y from "yjs";

export function bind(parent, { doc, awareness }, name) {
  awareness.setLocalStateField("user", { name });
  const text = doc.getText("codemirror");
  const undoManager = new Y.UndoManager(text);
  const extensions = [keymap.of(yUndoManagerKeymap), yCollab(text, awareness, { undoManager })];
  const view = new EditorView({ parent, doc: text.toString(), extensions });
  return { text: () => view.state.doc.toString(), carets: ".cm-ySelectionCaret", endStep: () => undoManager.stopCapturing() };
}
