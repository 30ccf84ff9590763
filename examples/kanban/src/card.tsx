// The parts of a card: votes, a photo, and the panel that edits it.
import { SharedSet, Tree } from "@syncline/client";
import type { DataObject, FileReference } from "@syncline/client";
import { useFileUrl, useInput, useWrite } from "@syncline/client/react";
import { Editor } from "@tiptap/core";
import { Collaboration } from "@tiptap/extension-collaboration";
import { StarterKit } from "@tiptap/starter-kit";
import { useEffect, useRef } from "react";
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

/** The board holds only a reference to the photo. The hub stores the file, and the browser caches its link. */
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
  const online = useOnline();
  const upload = ({ target }: ChangeEvent<HTMLInputElement>) => {
    const file = target.files?.[0];
    if (file) board.upload(file).then((photo) => write((view) => (cardIn(view, id).photo = photo))).catch(onError);
    target.value = "";
  };
  return (
    <aside aria-label="Card" onKeyDown={(event) => event.key === "Escape" && onClose()}>
      <input autoFocus className="title" aria-label="Card title" readOnly={!canEdit} ref={titleRef} />
      <Description fragment={card.description} editable={canEdit} />
      {canEdit && <label><small>Photo</small> <input type="file" accept="image/*" disabled={!online} onChange={upload} /></label>}
      <footer>
        {canEdit && <button onClick={() => write(({ nodes }) => new Tree(nodes).delete(id))}>Delete card</button>}
        <button onClick={onClose}>Close</button>
      </footer>
    </aside>
  );
}

/** A rejected edit replaces the Yjs document, and so `fragment`. The effect then binds a new editor. */
function Description({ fragment, editable }: { fragment: Y.XmlFragment; editable: boolean }) {
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const editor = new Editor({
      element: element.current,
      editable,
      extensions: [StarterKit.configure({ undoRedo: false, trailingNode: false }), Collaboration.configure({ fragment })],
      editorProps: { attributes: { role: "textbox", "aria-label": "Description", "aria-readonly": String(!editable) } },
    });
    return () => editor.destroy();
  }, [fragment, editable]);
  return <div><small>Description</small><div ref={element} /></div>;
}
