// The content of a board, and the page's connection to the hub.
import { indexedDbStorage, liveText, Syncer, SynclineError, Tree } from "@syncline/client";
import type { DataObject, FileReference, OrderedEntries, SetElements } from "@syncline/client";
import { useConnectionState } from "@syncline/client/react";
import { useSyncExternalStore } from "react";
import * as Y from "yjs";

export interface Column {
  title: string;
}

export interface Card {
  title: string;
  description: Y.XmlFragment;
  votes: SetElements<string>;
  photo?: FileReference;
}

export interface Board {
  title: string;
  /** A Tree with the columns at its top level, and the cards below them. */
  nodes: OrderedEntries<Column | Card>;
  /** Each card's number, by its ID. Only `update` writes it. */
  numbers: Record<string, number>;
  /** Only leads may write it; see hub.json. */
  goal?: string;
  /** The bot writes it. */
  progress?: { done: number; total: number };
}

/** A user's presence, with the ID of the card that the user has open. */
export interface Visitor {
  name: string;
  card?: string | null;
}

export const BOARDS = "comm://example.org/boards/";
export const me = new URLSearchParams(location.search).get("name") ?? "alice";

const USERS = "hyperty://example.org/";
export const identityOf = (name: string) => USERS + encodeURIComponent(name);
export const nameOf = (member: string) => (member.startsWith("group:") ? member.replace("group:", "team ") : decodeURIComponent(member.replace(USERS, "")));

/** Groups of hub.json. With a login, take them from the user's token. */
export const TEAMS = ["group:design"];
export const BOT = identityOf("bot");

export const syncer = new Syncer({
  url: import.meta.env.VITE_HUB ?? "ws://127.0.0.1:4455",
  identity: identityOf(me),
  storage: indexedDbStorage("kanban"),
  appVersion: 1,
});

/** Sends the user's edits, and deletes her boards from this browser. Asks her first if that would lose an edit. */
export async function signOut(): Promise<void> {
  try {
    await syncer.signOut();
  } catch (error) {
    if (!(error instanceof SynclineError) || error.code !== 409) throw error;
    if (confirm("Some of your changes are not saved. Sign out and lose them?")) await syncer.wipe();
  }
}

export const useOnline = () => useConnectionState(syncer) === "connected";
export const useAccess = <Key extends "owner" | "access">(board: DataObject<Board>, key: Key) =>
  useSyncExternalStore((changed) => board.on("access", changed), () => board[key]);

/** Returns the new board's ID. IDs sort by age, and so does the list of boards. */
export async function createBoard(title: string): Promise<string> {
  const id = Date.now().toString(36) + Math.random().toString(36).slice(2, 8);
  const board = await syncer.create<Board>(BOARDS + id, { title: liveText(title), nodes: {}, numbers: {} }, { access: "members", members: { [BOT]: "editor" } });
  const tree = new Tree(board.value.nodes);
  for (const title of ["To do", "Doing", "Done"]) tree.push(null, { title });
  return id;
}

export const newCard = (title: string): Card => ({ title: liveText(title), description: new Y.XmlFragment(), votes: {} });

/** Finds a card in a view or a snapshot of the board. */
export const cardIn = ({ nodes }: Board, id: string) => new Tree(nodes).at(id) as Card;

/** A node takes the place of the one that it is dropped on. A card on a column goes to its end. */
export function dropNode({ nodes }: Board, id: string, target: string) {
  const tree = new Tree(nodes);
  if (!tree.has(id) || !tree.has(target)) return; // another user has deleted it during the drag
  const [from, to] = [tree.parent(id), tree.parent(target)];
  if (!from) tree.move(id, null, tree.indexOf(to ?? target));
  else if (to) tree.move(id, to, tree.indexOf(target));
  else tree.move(id, target, tree.children(target).filter((other) => other !== id).length);
}
