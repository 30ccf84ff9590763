// The todo list on a peer in the page. The address's fragment holds the list's URL, or a ticket to it.
import { Syncer } from "@syncline/client";
import type { DataObject } from "@syncline/client";
import { openPeer } from "@syncline/peer";
import { StrictMode, useEffect, useState } from "react";
import { createRoot } from "react-dom/client";
import { List } from "./app";
import type { TodoList } from "./app";

interface PeerStatus {
  connections: unknown[];
  objects: { url: string; role: string; unsent: number }[];
}

const relay: string | undefined = import.meta.env.VITE_RELAY;
let syncer: Syncer;

function command<T>(name: string, parameters = {}): Promise<T> {
  return syncer.execute("peer://local/commands", name, parameters) as Promise<T>;
}

/** Only a new list has a code. */
async function chooseList(fragment: string): Promise<{ url: string; code?: string }> {
  if (fragment.startsWith("syncline:")) return { url: await command("join", { ticket: fragment }) };
  if (fragment) return { url: fragment };
  const { objects } = await command<PeerStatus>("status");
  return objects.find(({ role }) => role !== "revoked") ?? command("found", { path: "todos", data: { todos: [] } });
}

/** The syncer only knows the local peer, which is always there. The peer knows the others. */
function usePeerStatus(): PeerStatus | null {
  const [status, setStatus] = useState<PeerStatus | null>(null);
  useEffect(() => {
    const update = () => void command<PeerStatus>("status").then(setStatus, () => setStatus(null));
    const timer = setInterval(update, 1000);
    update();
    return () => clearInterval(timer);
  }, []);
  return status;
}

function Share({ url }: { url: string }) {
  const [link, setLink] = useState("");
  const [problem, setProblem] = useState("");
  const invite = () => {
    setProblem("");
    command<string>("ticket", { url, role: "writer" }).then(
      (ticket) => setLink(new URL(`#${ticket}`, location.href).href),
      (error: Error) => setProblem(error.message),
    );
  };
  return (
    <section>
      <button onClick={invite}>Invite someone</button>
      {link && (
        <label>
          Send this link privately. It works once, while this page is open.
          <input type="text" readOnly value={link} onFocus={(event) => event.target.select()} />
        </label>
      )}
      {problem && <p role="alert">{problem}</p>}
    </section>
  );
}

function Page({ object, code }: { object: DataObject<TodoList>; code?: string }) {
  const status = usePeerStatus();
  const own = status?.objects.find(({ url }) => url === object.url);
  const connection = status?.connections.length ? "Online" : "Offline";
  return (
    <>
      <List object={object} />
      <p role="status">{own?.unsent ? `${connection}, changes only in this browser` : connection}</p>
      {own?.role === "owner" && <Share url={object.url} />}
      {code && (
        <details>
          <summary>Write down the recovery code</summary>
          It is shown only now. With the list's URL, it restores the list if this browser loses its data.
          <code>{code}</code>
          <code>{object.url}</code>
        </details>
      )}
    </>
  );
}

const root = createRoot(document.getElementById("root")!);
const errorLine = document.querySelector("#error")!;

function showError(error: Error): void {
  errorLine.textContent = error.message;
}

async function start(): Promise<void> {
  const peer = await openPeer({ connect: relay ? [relay] : [], onStorageError: showError });
  syncer = new Syncer({ url: peer.url, WebSocket: peer.WebSocket });
  // After a full storage, this tells that the edits are stored.
  syncer.on("syncStatus", (status) => status?.unsent === 0 && errorLine.replaceChildren());
  const { url, code } = await chooseList(location.hash.slice(1));
  // A ticket works once, so a reload must not see it.
  history.replaceState(null, "", `#${url}`);
  const object = await syncer.subscribe<TodoList>(url);
  root.render(
    <StrictMode>
      <Page object={object} code={code} />
    </StrictMode>,
  );
}

addEventListener("hashchange", () => location.reload());
root.render(<p>Loading…</p>);
start().catch((error: Error) => {
  root.render(null);
  showError(error);
});
