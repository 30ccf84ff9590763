import type { DataObject } from "@syncline/client";
import { useConnectionState, useItems, useObject, usePending, usePresence, useSyncer, useUndo, useValue, useWrite } from "@syncline/client/react";
import { memo, useState } from "react";
import type { FormEvent } from "react";

interface Todo {
  id: string;
  title: string;
  done: boolean;
}

export interface TodoList {
  todos: Todo[];
}

export function App() {
  const syncer = useSyncer();
  const { object, error } = useObject<TodoList>(syncer, "todos", { initial: { todos: [] }, access: "open" });
  if (error) return <p role="alert">{error.message}</p>;
  if (!object) return <p>Loading…</p>;
  return (
    <>
      <List object={object} />
      <Status object={object} />
    </>
  );
}

export function List({ object }: { object: DataObject<TodoList> }) {
  return (
    <>
      <h1>Todos</h1>
      <NewTodo list={object.value} />
      <Todos list={object.value} />
      <Footer object={object} />
    </>
  );
}

function NewTodo({ list }: { list: TodoList }) {
  const [title, setTitle] = useState("");
  const write = useWrite(list);
  const add = (event: FormEvent) => {
    event.preventDefault();
    write(({ todos }) => todos.push({ id: Math.random().toString(36).slice(2), title, done: false }));
    setTitle("");
  };
  return (
    <form onSubmit={add}>
      <input type="text" aria-label="New todo" required value={title} onChange={(event) => setTitle(event.target.value)} />
      <button>Add</button>
    </form>
  );
}

function Todos({ list }: { list: TodoList }) {
  const todos = useItems(list.todos);
  return <ul>{todos.map((todo) => <Row key={todo.id} list={list} todo={todo} />)}</ul>;
}

// A row renders again only when its own todo changes.
const Row = memo(function Row({ list, todo }: { list: TodoList; todo: Todo }) {
  const { title, done } = useValue(todo);
  const write = useWrite(todo);
  const writeList = useWrite(list);
  return (
    <li>
      <input type="checkbox" aria-label={`Done: ${title}`} checked={done} onChange={() => write((view) => (view.done = !done))} />
      <input type="text" aria-label="Title" value={title} onChange={(event) => write((view) => (view.title = event.target.value))} />
      <button aria-label={`Remove: ${title}`} onClick={() => writeList(({ todos }) => todos.splice(todos.indexOf(todo), 1))}>×</button>
    </li>
  );
});

function Footer({ object }: { object: DataObject<TodoList> }) {
  const left = useValue(object.value, ({ todos }) => todos.filter((todo) => !todo.done).length);
  const { canUndo, canRedo, undo, redo } = useUndo(object);
  return (
    <footer>
      <span>{left} left</span>
      <button disabled={!canUndo} onClick={undo}>Undo</button>
      <button disabled={!canRedo} onClick={redo}>Redo</button>
    </footer>
  );
}

function Status({ object }: { object: DataObject<TodoList> }) {
  const syncer = useSyncer();
  const online = useConnectionState(syncer) === "connected";
  const pending = usePending(object);
  const others = usePresence(object, { name: syncer?.identity });
  const text = online ? `Online, ${others.length + 1} here` : "Offline";
  return <p role="status">{pending > 0 ? `${text}, changes not synced yet` : text}</p>;
}
