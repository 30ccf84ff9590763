// A CodeMirror editor on a shared text, with the other users' cursors.
import { defaultKeymap } from "@codemirror/commands";
import { EditorView, keymap } from "@codemirror/view";
import { editorDocument, Syncer, SynclineError, type DataObject } from "@syncline/client";
import { yCollab, yUndoManagerKeymap } from "y-codemirror.next";
import * as Y from "yjs";

const NOTES = "comm://example.org/notes";
const query = new URLSearchParams(location.search);
const hub = query.get("hub") ?? "ws://127.0.0.1:4455";
const name = query.get("name") ?? `guest-${Math.floor(Math.random() * 1000)}`;
const status = document.querySelector("#status")!;

/** Creates the notes, or subscribes if they exist. */
async function openNotes(syncer: Syncer): Promise<DataObject> {
  try {
    return await syncer.create(NOTES, { text: new Y.Text() }, { access: "open" });
  } catch (error) {
    if (error instanceof SynclineError && error.code === 409) return syncer.subscribe(NOTES);
    throw error;
  }
}

function createEditor(notes: DataObject): EditorView {
  const { doc, awareness } = editorDocument(notes);
  const text = doc.getMap("data").get("text");
  if (!(text instanceof Y.Text)) throw new Error(`/text of ${NOTES} is not a live text`);
  awareness.setLocalStateField("user", { name });
  return new EditorView({
    parent: document.querySelector("#editor")!,
    doc: text.toString(),
    extensions: [
      keymap.of([...yUndoManagerKeymap, ...defaultKeymap]),
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({ "aria-label": "Notes" }),
      yCollab(text, awareness),
    ],
  });
}

async function main(): Promise<void> {
  const syncer = new Syncer({
    url: hub,
    identity: `hyperty://example.org/${encodeURIComponent(name)}`,
  });
  syncer.on("state", ({ state }) => (status.textContent = `${name}: ${state} (${hub})`));

  createEditor(await openNotes(syncer));
}

main().catch((error: Error) => (status.textContent = error.message));
