// Tiptap 3 with its collaboration extension.
import { place } from "./dom.mjs";
import { Editor, Mark } from "@tiptap/core";
import { Collaboration } from "@tiptap/extension-collaboration";
import { StarterKit } from "@tiptap/starter-kit";

/** Comments may overlap, so the binding stores them under hashed names. */
const Comment = Mark.create({
  name: "comment",
  excludes: "",
  addAttributes: () => ({ id: { default: null } }),
  renderHTML: ({ HTMLAttributes }) => ["span", HTMLAttributes, 0],
});

/** An editor on the root "default" of `doc`. Call `destroy()` when done. */
export function tiptap(doc, more = []) {
  return new Editor({
    element: place(),
    extensions: [
      StarterKit.configure({ undoRedo: false, trailingNode: false }),
      Comment,
      ...more,
      Collaboration.configure({ document: doc }),
    ],
  });
}
