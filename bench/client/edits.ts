// The content of the benchmark's objects, and the same edits of it through a view and through Yjs.
import { liveText, Tree, UndoHistory } from "@syncline/client";
import type { DataObject, OrderedEntries } from "@syncline/client";
import * as Y from "yjs";

export type Task = { id: string; title: string; done: boolean };

export interface Board {
  title: string;
  tasks: Task[];
  byId: Record<string, Task>;
  nodes: OrderedEntries<{ name: string }>;
  notes: string;
}

export type Sizes = Partial<Record<"tasks" | "nestedTasks" | "byId" | "nodes" | "notes", number>>;

export const task = (n: number): Task => ({ id: `r${n}`, title: `Task ${n}`, done: false });
const many = <T>(length: number, make: (n: number) => T): T[] => Array.from({ length }, (_, n) => make(n));

/** An inner node of the tree has ten children. The text has five characters for each record. */
export function board({ tasks = 0, nestedTasks = 0, byId = 0, nodes = 0, notes = 0 }: Sizes): Board {
  const position = (n: number): string => `${n < 10 ? "" : `n${Math.floor(n / 10) - 1}/`}V${n % 10}1`;
  return {
    title: "Plan",
    tasks: [...many(tasks, task), ...many(nestedTasks, (n) => ({ ...task(tasks + n), size: { hours: n }, notes: liveText(`Note ${n}`) }))],
    byId: Object.fromEntries(many(byId, (n) => [`r${n}`, task(n)])),
    nodes: Object.fromEntries(many(nodes, (n) => [`n${n}`, { position: position(n), value: { name: `Node ${n}` } }])),
    notes: liveText("word ".repeat(notes)),
  };
}

export interface Edits {
  field(): void;
  push(): void;
  remove(): void;
  move(): void;
  keystroke(): void;
  /** Pushes a record as an undo step of its own. */
  undoablePush(): void;
  undo(): void;
}

let serial = 1_000_000;
export const unique = (): number => ++serial;
/** Successive results are spread over the whole range. */
const scattered = (end: number): number => Math.floor(((unique() * 0.6180339887) % 1) * end);
const leaf = (nodes: number): string => `n${nodes - 1 - scattered(nodes / 2)}`;
const innerNode = (nodes: number): string => `n${scattered(nodes / 10)}`;

/** Editors write to the Y.Text, also beside a view. */
function type(data: Y.Map<unknown>): void {
  const text = data.get("notes") as Y.Text;
  text.insert(text.length - 100, "x");
}

export function viewEdits(object: DataObject<Board>, { nodes = 0 }: Sizes): Edits {
  const { tasks } = object.value;
  const tree = new Tree(object.value.nodes);
  let history: UndoHistory | undefined;
  return {
    field: () => (tasks[scattered(tasks.length)].title = `Edit ${unique()}`),
    push: () => tasks.push(task(unique())),
    remove: () => tasks.splice(scattered(tasks.length), 1),
    move: () => tree.move(leaf(nodes), innerNode(nodes), 0),
    keystroke: () => type(object.data),
    undoablePush() {
      (history ??= new UndoHistory(object)).endStep();
      this.push();
    },
    undo: () => history!.undo(),
  };
}

export function yjsEdits(doc: Y.Doc, { nodes = 0 }: Sizes): Edits {
  const data = doc.getMap("data");
  const tasks = data.get("tasks") as Y.Array<Y.Map<unknown>>;
  const tree = data.get("nodes") as Y.Map<Y.Map<unknown>>;
  let history: Y.UndoManager | undefined;
  return {
    field: () => tasks.get(scattered(tasks.length)).set("title", `Edit ${unique()}`),
    // Y.Array.push leaves no search marker, so it may walk the list each time.
    push: () => tasks.insert(tasks.length, [new Y.Map(Object.entries(task(unique())))]),
    remove: () => tasks.delete(scattered(tasks.length)),
    move: () => tree.get(leaf(nodes))!.set("position", `${innerNode(nodes)}/U${unique()}1`),
    keystroke: () => type(data),
    undoablePush() {
      (history ??= new Y.UndoManager(data, { trackedOrigins: new Set(["undoable"]) })).stopCapturing();
      doc.transact(() => this.push(), "undoable");
    },
    undo: () => history!.undo(),
  };
}
