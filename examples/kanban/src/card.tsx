// The parts of a card: votes, a photo, and the panel that edits it.
import { editorDocument, SharedSet, Tree } from "@syncline/client";
import type { DataObject, FileReference } from "@syncline/client";
import { useFileUrl, useInput, useWrite } from "@syncline/client/react";
import { Editor } from "@tiptap/core";
import { Collaboration } from "@tiptap/extension-collaboration";
import { StarterKit } from "@tiptap/starter-kit";
import { useEffect, useRef, useSyncExternalStore } from "react";
import type { ChangeEvent } from "react";
import type * as Y from "yjs";
import { cardIn, me, useOnline } from "./model";
import type { Board, Card } from "./model";

interface CardProps {
  board: DataObject<Board>;
  id: string;
  /** A snapshot. */
  card: Card;
  canEdit: boolean;
}

export function Votes({ board, id, card, canEdit }: CardProps) {
  const write = useWrite(board.value);
  const votes = new SharedSet(card.votes);
  const toggle = () => write((view) => {
    const live = new SharedSet(cardIn(view, id).votes);
    if (!live.delete(me)) live.add(me);
  });
  return <button aria-label={`Votes: ${votes.size}`} aria-pressed={votes.has(me)} title={votes.values().join(", ")} disabled={!canEdit} onClick={toggle}>▲ {votes.size}</button>;
}

/** The board holds only a reference to the photo. The hub stores the file, and so does the browser that has attached it. */
export function Photo({ board, photo }: { board: DataObject<Board>; photo: FileReference }) {
  const { url } = useFileUrl(board, photo);
  const online = useOnline();
  return url ? <img className="photo" src={url} alt="Photo" draggable={false} /> : <small className="photo">{online ? "Photo" : "The photo needs a connection"}</small>;
}

interface DetailsProps extends CardProps {
  onError: (error: Error) => void;
  onClose: () => void;
}

export function Details({ board, id, card, canEdit, onError, onClose }: DetailsProps) {
  const write = useWrite(board.value);
  const titleRef = useInput(card, "title", { onError });
  const description = useDescription(board, id);
  const attach = ({ target }: ChangeEvent<HTMLInputElement>) => {
    const file = target.files?.[0];
    if (file) board.attach(file, { keep: true }).then((photo) => write((view) => (cardIn(view, id).photo = photo))).catch(onError);
    target.value = "";
  };
  return (
    <aside aria-label="Card" onKeyDown={(event) => event.key === "Escape" && onClose()}>
      <input autoFocus className="title" aria-label="Card title" readOnly={!canEdit} ref={titleRef} />
      {description && <Description fragment={description} editable={canEdit} />}
      {canEdit && <label><small>Photo</small> <input type="file" accept="image/*" onChange={attach} /></label>}
      <footer>
        {canEdit && <button onClick={() => write(({ nodes }) => new Tree(nodes).delete(id))}>Delete card</button>}
        <button onClick={onClose}>Close</button>
      </footer>
    </aside>
  );
}

/** The fragment outlasts rejected edits and merges. Only undoing the card's deletion makes a new one. */
function useDescription(board: DataObject<Board>, id: string) {
  const { doc } = editorDocument(board);
  const subscribe = (changed: () => void) => {
    doc.on("update", changed);
    return () => doc.off("update", changed);
  };
  const data = doc.getMap<Y.Map<Y.Map<Y.Map<Y.XmlFragment>>>>("data");
  return useSyncExternalStore(subscribe, () => data.get("nodes")?.get(id)?.get("value")?.get("description"));
}

function Description({ fragment, editable }: { fragment: Y.XmlFragment; editable: boolean }) {
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const editor = new Editor({
      element: element.current,
      editable,
      extensions: [StarterKit.configure({ undoRedo: false }), Collaboration.configure({ fragment })],
      editorProps: { attributes: { role: "textbox", "aria-label": "Description", "aria-readonly": String(!editable) } },
    });
    return () => editor.destroy();
  }, [fragment, editable]);
  return <div><small>Description</small><div ref={element} /></div>;
}
