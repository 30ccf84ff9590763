// Lexical with rich text and its Yjs binding.
import { registerRichText } from "@lexical/rich-text";
import { createUndoManager, createYjsBinding, initLocalState, syncCursorPositions, syncLexicalUpdateToYjs, syncYjsChangesToLexical } from "@lexical/yjs";
import { $createParagraphNode, $getRoot, COLLABORATION_TAG, createEditor } from "lexical";
import { onUndoKeys } from "./undo_keys.mjs";

export function bind(element, { doc, awareness }, name) {
  const editor = createEditor({ onError: reportError });
  Object.assign(element, { contentEditable: true, style: "white-space: pre-wrap" });
  editor.setRootElement(element);
  registerRichText(editor);

  const provider = { awareness };
  const binding = createYjsBinding({ editor, id: "main", doc, docMap: new Map([["main", doc]]) });
  binding.cursorsContainer = Object.assign(document.body.appendChild(document.createElement("div")), { id: "carets" });
  const { root } = binding;
  const undoManager = createUndoManager(binding, root.getSharedType());
  initLocalState(provider, name, "#336699", true, {});
  awareness.on("update", () => syncCursorPositions(binding, provider));
  editor.registerUpdateListener(({ prevEditorState, editorState, dirtyElements, dirtyLeaves, normalizedNodes, tags }) =>
    syncLexicalUpdateToYjs(binding, provider, prevEditorState, editorState, dirtyElements, dirtyLeaves, normalizedNodes, tags),
  );
  root.getSharedType().observeDeep((events, { origin }) => {
    if (origin !== binding) syncYjsChangesToLexical(binding, provider, events, origin === undoManager);
  });
  onUndoKeys(element, undoManager);

  // The binding follows only changes, so it is given the content that the document already has.
  const load = () => {
    root.syncPropertiesFromYjs(binding, null);
    root.applyChildrenYjsDelta(binding, root.getSharedType().toDelta());
    root.syncChildrenFromYjs(binding);
  };
  editor.update(load, { tag: COLLABORATION_TAG, skipTransforms: true, discrete: true });
  if (root.isEmpty()) editor.update(() => $getRoot().append($createParagraphNode()), { discrete: true });
  return {
    text: () => editor.getEditorState().read(() => $getRoot().getTextContent()),
    carets: "#carets > * > :not(:empty)",
    endStep: () => undoManager.stopCapturing(),
  };
}
