// One board: its header, and its columns and cards, which the mouse and the keyboard move.
import { Tree } from "@syncline/client";
import type { DataObject } from "@syncline/client";
import { usePending, usePresence, useUndo, useValue } from "@syncline/client/react";
import { useEffect, useState } from "react";
import type { DragEvent, KeyboardEvent } from "react";
import { Details, Photo, Votes } from "./card";
import { me, newCard, syncer, useOnline } from "./model";
import type { Board, Card, Visitor } from "./model";
import { AddField, Avatar } from "./widgets";

interface Props {
  board: DataObject<Board>;
  onError: (error: Error) => void;
}

export function BoardView({ board, onError }: Props) {
  const { numbers } = useValue(board.value); // renders again after each change
  const tree = new Tree(board.value.nodes);
  const [opened, setOpened] = useState<string | null>(null);
  const others = usePresence<Visitor>(board, { name: me, card: opened });
  const { movable, handle } = useMoves(tree);
  const online = useOnline();

  // The hub runs one update after another, so no two cards get the same number.
  const unnumbered = tree.children().flatMap((column) => tree.children(column)).find((id) => !numbers[id]);
  useEffect(() => {
    if (!online || !unnumbered) return;
    const draw = (all: Board["numbers"] = {}) => ({ [unnumbered]: Object.keys(all).length + 1, ...all });
    board.update("/numbers", draw).catch((error: Error) => syncer.state === "connected" && !board.ended && onError(error));
  }, [board, online, unnumbered, onError]);

  // The client has already undone an edit that the hub rejects.
  useEffect(() => board.on("refused", ({ error, edit }) => {
    onError(new Error(`Your change was undone (${error.rule || error.message}).`));
    if (edit) syncer.discard(edit);
  }), [board, onError]);

  const renderCard = (id: string) => {
    const card = tree.at(id) as Card;
    return (
      <li key={id} {...movable(id)}>
        {card.photo && <Photo board={board} photo={card.photo} />}
        <button className="title" {...handle(id)} onClick={() => setOpened(id)}>{card.title || "Untitled"}</button>
        <footer>
          <small>#{numbers[id] ?? "…"}</small>
          {others.map((other) => other.state.card === id && <Avatar key={other.id} name={other.state.name} />)}
          <Votes card={card} />
        </footer>
      </li>
    );
  };

  return (
    <>
      <Header board={board} onError={onError} names={others.map(({ state }) => state.name)} />
      <div className="columns">
        {tree.children().map((column) => (
          <section key={column} aria-label={tree.at(column).title} {...movable(column)}>
            <h2 tabIndex={0} {...handle(column)}>{tree.at(column).title} <small>{tree.children(column).length}</small></h2>
            <ul>{tree.children(column).map(renderCard)}</ul>
            <AddField label="Add a card" onEnter={(title) => tree.push(column, newCard(title))} />
          </section>
        ))}
        {opened && tree.has(opened) && (
          <Details key={opened} board={board} card={tree.at(opened) as Card} onError={onError} onClose={() => setOpened(null)} onDelete={() => tree.delete(opened)} />
        )}
      </div>
      <small className="hint">Drag a card or a column, or focus it and press Shift with an arrow key.</small>
    </>
  );
}

function Header({ board, names, onError }: Props & { names: string[] }) {
  const { title, goal } = useValue(board.value);
  const { canUndo, canRedo, undo, redo } = useUndo(board);
  const pending = usePending(board);
  const online = useOnline();
  const remove = () => confirm(`Delete "${title}" for everyone?`) && syncer.delete(board.url).catch(onError);
  return (
    <header>
      <input className="title" aria-label="Board title" value={title} onChange={(event) => (board.value.title = event.target.value)} />
      {[...new Set(names)].sort().map((name) => <Avatar key={name} name={name} />)}
      <small role="status">{pending > 0 ? "Not synced yet" : "Synced"}</small>
      <button disabled={!canUndo} onClick={undo}>Undo</button>
      <button disabled={!canRedo} onClick={redo}>Redo</button>
      {board.owner === syncer.identity && <button disabled={!online} onClick={remove}>Delete board</button>}
      <div className="goal">
        {goal && <span><b>Goal:</b> {goal}</span>}
        <AddField label="Set the goal (leads only)" onEnter={(text) => (board.value.goal = text)} />
      </div>
    </header>
  );
}

/** Returns the props for a node's element, and for the part of it that takes the keyboard's focus. */
function useMoves(tree: Tree) {
  const [dragged, setDragged] = useState<string | null>(null);
  const [focused, setFocused] = useState<string | null>(null);

  // A node takes the place of the one that it is dropped on. A card on a column goes to its end.
  const drop = (id: string, target: string) => {
    const [from, to] = [tree.parent(id), tree.parent(target)];
    if (!from) tree.move(id, null, tree.indexOf(to ?? target));
    else if (to) tree.move(id, to, tree.indexOf(target));
    else tree.move(id, target, tree.children(target).filter((other) => other !== id).length);
  };

  const movable = (id: string) => ({
    draggable: true,
    className: id === dragged ? "dragged" : undefined,
    onDragStart: (event: DragEvent) => event.target === event.currentTarget && setDragged(id),
    onDragEnd: () => setDragged(null),
    onDragOver: (event: DragEvent) => dragged && event.preventDefault(),
    onDrop(event: DragEvent) {
      event.stopPropagation();
      if (dragged && tree.has(dragged)) drop(dragged, id);
      setDragged(null);
    },
  });

  const handle = (id: string) => ({
    autoFocus: id === focused, // React mounts a card again in its new column
    onFocus: () => setFocused(id),
    onBlur: () => setFocused(null),
    onKeyDown(event: KeyboardEvent) {
      const [right = 0, down = 0] = { ArrowLeft: [-1], ArrowRight: [1], ArrowUp: [0, -1], ArrowDown: [0, 1] }[event.key] ?? [];
      const column = tree.parent(id) ?? id;
      const target = right ? tree.children()[tree.indexOf(column) + right] : down && column !== id && tree.children(column)[tree.indexOf(id) + down];
      if (event.shiftKey && target) drop(id, target);
    },
  });
  return { movable, handle };
}
