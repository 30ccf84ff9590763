// The notes: a CodeMirror editor on a Y.Text, with the others' cursors.
import { rewrite } from "@syncline/client";
import { Compartment, EditorState } from "@codemirror/state";
import type { Extension } from "@codemirror/state";
import { drawSelection, EditorView, keymap, placeholder } from "@codemirror/view";
import { defaultKeymap } from "@codemirror/commands";
import { yCollab, yUndoManagerKeymap } from "y-codemirror.next";
import type { Awareness } from "y-protocols/awareness";
import * as Y from "yjs";
import { h } from "./dom";
import { isText, reading, textAt } from "./live";
import type { Write } from "./text_field";

export class Editor {
  readonly element = h("div", { class: "editor" });
  private readonly sharing = new Compartment();
  private view: EditorView | null = null;
  private value: unknown;
  private awareness: Awareness | null = null;
  private writable = false;

  /** An editor for the board's member `key`. */
  constructor(
    private readonly key: string,
    private readonly write: Write,
  ) {
    this.show(undefined, null, false);
  }

  /** Shows a value from now on, and edits it where it is a text, or nothing yet. */
  show(value: unknown, awareness: Awareness | null, mayWrite: boolean): void {
    const writable = mayWrite && isText(value);
    if (this.view && this.value === value && this.awareness === awareness && this.writable === writable) return;
    Object.assign(this, { value, awareness, writable });
    this.view?.destroy();
    this.view = new EditorView({
      parent: this.element,
      state: EditorState.create({
        doc: reading(value),
        extensions: [
          // Yjs counts "\r\n" as two.
          EditorState.lineSeparator.of("\n"),
          drawSelection(),
          EditorView.lineWrapping,
          EditorView.contentAttributes.of({ "aria-labelledby": "notes-label", spellcheck: "true" }),
          EditorView.editable.of(writable),
          EditorState.readOnly.of(!writable),
          writable ? placeholder("Write together …") : [],
          keymap.of([...yUndoManagerKeymap, ...defaultKeymap]),
          this.sharing.of(value instanceof Y.Text ? this.share(value) : this.atFirstInput()),
        ],
      }),
    });
  }

  /** The view has what the board has not: show() makes another. */
  private discard(): void {
    this.view?.destroy();
    this.view = null;
  }

  private share(text: Y.Text, undoManager = new Y.UndoManager(text)): Extension {
    return yCollab(text, this.awareness, { undoManager });
  }

  /** Makes a live text of a plain one, or of nothing, once somebody types. */
  private atFirstInput(): Extension {
    return EditorView.updateListener.of(({ docChanged, state, view }) => {
      if (!docChanged) return;
      // This view goes on with it: show() finds the value that it has.
      if (!this.write((data) => (this.value = textAt(data, this.key)))) return this.discard();
      const text = this.value as Y.Text;
      const undoManager = new Y.UndoManager(text);
      if (!this.write(() => rewrite(text, state.doc.toString(), state.selection.main.head))) return this.discard();
      view.dispatch({ effects: this.sharing.reconfigure(this.share(text, undoManager)) });
    });
  }
}
