// Tiptap 3 with the whole StarterKit and carets.
import { Editor } from "@tiptap/core";
import { Collaboration } from "@tiptap/extension-collaboration";
import { CollaborationCaret } from "@tiptap/extension-collaboration-caret";
import { StarterKit } from "@tiptap/starter-kit";
import { yUndoPluginKey } from "@tiptap/y-tiptap";

export function bind(element, { doc, awareness, readOnly }, name) {
  const carets = CollaborationCaret.configure({ provider: { awareness }, user: { name, color: "#336699" } });
  const extensions = [StarterKit.configure({ undoRedo: false }), Collaboration.configure({ document: doc }), carets];
  const editor = new Editor({ element, extensions, editable: !readOnly });
  return {
    text: () => editor.getText().trimEnd(),
    carets: ".collaboration-carets__caret",
    endStep: () => yUndoPluginKey.getState(editor.state).undoManager.stopCapturing(),
  };
}
