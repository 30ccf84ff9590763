// A shared list of notes. The server renders its loading state.
"use client";
import { useObject, usePresence, useSyncer, useValue, useWrite } from "@syncline/client/react";

interface Board {
  notes: { id: string; text: string; by: string }[];
}

export function Notes({ url }: { url: string }) {
  const syncer = useSyncer();
  const me = syncer?.identity.split("/").at(-1) ?? "";
  const { object, error } = useObject<Board>(syncer, url, { initial: { notes: [] }, access: "open" });
  const board = useValue(object?.value);
  const write = useWrite(object?.value);
  const others = usePresence(object, { name: me });
  if (error) return <p role="alert">{error.message}</p>;
  if (!board) return <p>Loading</p>;

  const add = (form: FormData) => {
    write(({ notes }) => notes.push({ id: crypto.randomUUID(), text: String(form.get("text")), by: me }));
  };
  return (
    <main>
      <h1>In the {url}: {[me, ...others.map(({ state }) => state.name)].join(", ")}</h1>
      <ul>{board.notes.map(({ id, text, by }) => <li key={id}>{text} ({by})</li>)}</ul>
      <form action={add}><input name="text" aria-label="New note" required /> <button>Add</button></form>
    </main>
  );
}
