// Milkdown with GitHub's extensions and its collaboration plugin.
import { place, window } from "./dom.mjs";
import { Editor, editorViewCtx, parserCtx, rootCtx } from "@milkdown/core";
import { collab, collabServiceCtx } from "@milkdown/plugin-collab";
import { commonmark } from "@milkdown/preset-commonmark";
import { gfm } from "@milkdown/preset-gfm";

// Its plugins wait for each other with events on the global object.
for (const name of ["addEventListener", "removeEventListener", "dispatchEvent"]) globalThis[name] = window[name].bind(window);

/** Resolves to an editor on the root "prosemirror" of `doc`. Call `destroy()` when done. */
export async function milkdown(doc) {
  const editor = await Editor.make()
    .config((context) => context.set(rootCtx, place()))
    .use([commonmark, gfm, collab].flat())
    .create();
  editor.ctx.get(collabServiceCtx).bindDoc(doc).connect();
  return { view: editor.ctx.get(editorViewCtx), parse: editor.ctx.get(parserCtx), destroy: () => editor.destroy() };
}
