// Headless Lexical with its Yjs binding.
import { createHeadlessEditor } from "@lexical/headless";
import { LinkNode } from "@lexical/link";
import { ListItemNode, ListNode } from "@lexical/list";
import { HeadingNode } from "@lexical/rich-text";
import { createBinding, syncLexicalUpdateToYjs, syncYjsChangesToLexical } from "@lexical/yjs";

/** An editor on the root "root" of `doc`, which must still be empty. `provider` needs an awareness. */
export function lexical(doc, provider) {
  const editor = createHeadlessEditor({
    nodes: [HeadingNode, LinkNode, ListItemNode, ListNode],
    onError: (error) => {
      throw error;
    },
  });
  const binding = createBinding(editor, provider, "main", doc, new Map([["main", doc]]));
  editor.registerUpdateListener(({ prevEditorState, editorState, dirtyElements, dirtyLeaves, normalizedNodes, tags }) =>
    syncLexicalUpdateToYjs(binding, provider, prevEditorState, editorState, dirtyElements, dirtyLeaves, normalizedNodes, tags),
  );
  binding.root.getSharedType().observeDeep((events, transaction) => {
    if (transaction.origin !== binding) syncYjsChangesToLexical(binding, provider, events, false, () => {});
  });
  return editor;
}
