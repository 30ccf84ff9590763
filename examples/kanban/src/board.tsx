// One board: its header, and its columns and cards, which dragging and the keyboard move.
import { Tree } from "@syncline/client";
import type { DataObject } from "@syncline/client";
import { useCan, useInput, usePresence, useUndo, useValue, useWrite } from "@syncline/client/react";
import { useEffect, useRef, useState } from "react";
import type { KeyboardEvent } from "react";
import { Details, Photo, Votes } from "./card";
import { watchDrags } from "./drag";
import { cardIn, dropNode, me, newCard, syncer, useAccess, useOnline } from "./model";
import type { Board, Visitor } from "./model";
import { Share } from "./share";
import { AddField, Avatar } from "./widgets";

interface Props {
  board: DataObject<Board>;
  onError: (error: Error) => void;
}

export function BoardView({ board, onError }: Props) {
  const content = useValue(board.value);
  const write = useWrite(board.value);
  const { numbers } = content;
  const tree = new Tree(content.nodes);
  const [opened, setOpened] = useState<string | null>(null);
  const others = usePresence<Visitor>(board, { name: me, card: opened });
  const online = useOnline();
  const canEdit = useCan(board, "write", "/nodes");

  const handle = useKeyboardMoves(tree, (id, target) => canEdit && write((view) => dropNode(view, id, target)));
  const columns = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (canEdit) return watchDrags(columns.current!, (id, target) => write((view) => dropNode(view, id, target)));
  }, [canEdit, write]);

  // The hub runs one update after another, so no two cards get the same number.
  const unnumbered = tree.children().flatMap((column) => tree.children(column)).find((id) => !numbers[id]);
  useEffect(() => {
    if (!online || !canEdit || !unnumbered) return;
    const draw = (all: Board["numbers"] = {}) => ({ [unnumbered]: Object.keys(all).length + 1, ...all });
    board.update("/numbers", draw).catch((error: Error) => syncer.state === "connected" && !board.ended && onError(error));
  }, [board, online, canEdit, unnumbered, onError]);

  const renderCard = (id: string) => {
    const card = cardIn(content, id);
    return (
      <li key={id} data-node={id}>
        {card.photo && <Photo board={board} photo={card.photo} />}
        <button className="title" {...handle(id)} onClick={() => setOpened(id)}>{card.title || "Untitled"}</button>
        <footer>
          <small>#{numbers[id] ?? "…"}</small>
          {others.map((other) => other.state.card === id && <Avatar key={other.id} name={other.state.name} />)}
          <Votes board={board} id={id} card={card} canEdit={canEdit} />
        </footer>
      </li>
    );
  };

  return (
    <>
      <Header board={board} canEdit={canEdit} onError={onError} names={others.map(({ state }) => state.name)} />
      <div className={canEdit ? "columns editable" : "columns"} ref={columns}>
        {tree.children().map((column) => (
          <section key={column} aria-label={tree.at(column).title} data-node={column}>
            <h2 tabIndex={canEdit ? 0 : undefined} {...handle(column)}>{tree.at(column).title} <small>{tree.children(column).length}</small></h2>
            <ul>{tree.children(column).map(renderCard)}</ul>
            {canEdit && <AddField label="Add a card" onEnter={(title) => write(({ nodes }) => new Tree(nodes).push(column, newCard(title)))} />}
          </section>
        ))}
        {opened && tree.has(opened) && (
          <Details key={opened} board={board} id={opened} card={cardIn(content, opened)} canEdit={canEdit} onError={onError} onClose={() => setOpened(null)} />
        )}
      </div>
      {canEdit && <small className="hint">Hold and drag a card or a column, or focus it and press Shift with an arrow key.</small>}
    </>
  );
}

function Header({ board, names, canEdit, onError }: Props & { names: string[]; canEdit: boolean }) {
  const { title, goal } = useValue(board.value);
  const write = useWrite(board.value);
  const titleRef = useInput(board.value, "title", { onError });
  const { canUndo, canRedo, undo, redo } = useUndo(board);
  const isOwner = useAccess(board, "owner") === syncer.identity;
  const remove = () => confirm(`Delete "${title}" for everyone?`) && syncer.delete(board.url).catch(onError);
  return (
    <header>
      <input className="title" aria-label="Board title" readOnly={!canEdit} ref={titleRef} />
      {[...new Set(names)].sort().map((name) => <Avatar key={name} name={name} />)}
      {!canEdit && <small role="status">View only</small>}
      {canEdit && <button disabled={!canUndo} onClick={undo}>Undo</button>}
      {canEdit && <button disabled={!canRedo} onClick={redo}>Redo</button>}
      {isOwner && <button onClick={remove}>Delete board</button>}
      <Share board={board} title={title} />
      <div className="goal">
        {goal && <span><b>Goal:</b> {goal}</span>}
        {canEdit && <AddField label="Set the goal (leads only)" onEnter={(text) => write((view) => (view.goal = text))} />}
      </div>
    </header>
  );
}

const ARROWS: Record<string, [right: number, down: number]> = { ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1] };

/** Returns the props for the part of a node that takes the keyboard's focus. */
function useKeyboardMoves(tree: Tree, drop: (id: string, target: string) => void) {
  const [focused, setFocused] = useState<string | null>(null);
  return (id: string) => ({
    autoFocus: id === focused, // React mounts a card again in its new column
    onFocus: () => setFocused(id),
    onBlur: () => setFocused(null),
    onKeyDown: (event: KeyboardEvent) => {
      const [right, down] = ARROWS[event.key] ?? [0, 0];
      const column = tree.parent(id) ?? id;
      const target = right ? tree.children()[tree.indexOf(column) + right] : down && column !== id && tree.children(column)[tree.indexOf(id) + down];
      if (event.shiftKey && target) drop(id, target);
    },
  });
}
