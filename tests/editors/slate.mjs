// Slate with slate-yjs, which Plate also uses.
import { withYjs, YjsEditor } from "@slate-yjs/core";
import { createEditor } from "slate";
import * as Y from "yjs";

/** An editor on the root "content" of `doc`. Links are inline elements. */
export function slate(doc) {
  const editor = withYjs(createEditor(), doc.get("content", Y.XmlText));
  editor.isInline = (element) => element.type === "a";
  YjsEditor.connect(editor);
  return { editor, flush: () => YjsEditor.flushLocalChanges(editor) };
}
