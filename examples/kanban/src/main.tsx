// The page: a live list of boards with a search box, and the board that the address names.
import { useConnectionState, useList, useObject, useSyncStatus } from "@syncline/client/react";
import { StrictMode, useEffect, useState, useSyncExternalStore } from "react";
import { createRoot } from "react-dom/client";
import { BoardView } from "./board";
import { BOARDS, createBoard, me, signOut, syncer, useOnline } from "./model";
import type { Board } from "./model";
import { RejectedEdits } from "./rejected";
import { AddField, Avatar } from "./widgets";

const PROBLEMS: Record<number, string> = {
  403: "You have no access to this board. It opens when its owner shares it with you.",
  410: "This board was deleted.",
};
const UPGRADE = "This board needs a newer version of the page. Reload it; your edits are kept.";
const SEARCHED = ["/title", "/goal", "/nodes/*/value/title", "/nodes/*/value/description"];

function onHashChange(changed: () => void) {
  addEventListener("hashchange", changed);
  return () => removeEventListener("hashchange", changed);
}

function App() {
  const id = useSyncExternalStore(onHashChange, () => location.hash.slice(1));
  const { object, error } = useObject<Board>(syncer, id ? BOARDS + id : null);
  const [failure, setFailure] = useState<Error | null>(null);
  useEffect(() => syncer.on("storageError", setFailure), []);
  const online = useOnline();
  const waiting = online ? "Loading…" : "This board is not stored in this browser. It opens when the hub is reachable.";
  const problem = error && (error.reason === "upgrade_required" ? UPGRADE : (PROBLEMS[error.code] ?? error.message));
  return (
    <>
      <Sidebar current={id} onError={setFailure} />
      <main>
        {!online && <p className="offline"><b>Offline.</b> Your edits are saved in this browser. Sharing and new card numbers need the hub.</p>}
        {failure && <p role="alert">{failure.message} <button onClick={() => setFailure(null)}>Dismiss</button></p>}
        <RejectedEdits onError={setFailure} />
        {object && !error
          ? <BoardView key={id} board={object} onError={setFailure} />
          : <p className="empty">{id ? (problem ?? waiting) : "Choose a board, or add one."}</p>}
      </main>
    </>
  );
}

function Sidebar({ current, onError }: { current: string; onError: (error: Error) => void }) {
  const [search, setSearch] = useState("");
  const status = useSyncStatus(syncer);
  const isSearching = search !== "";
  // The kept list stays open during a search, because the search reads its stored boards.
  const all = useList<Board>(syncer, `${BOARDS}*`, { only: ["/title", "/progress"], keep: true });
  const found = useList<Board>(syncer, isSearching ? `${BOARDS}*` : null, { only: ["/title", "/progress"], search, searchIn: SEARCHED });
  const { entries, loading, error } = isSearching ? found : all;
  return (
    <nav>
      <h1>Boards</h1>
      <input type="search" aria-label="Search" placeholder="Search" value={search} onChange={({ target }) => setSearch(target.value)} />
      {entries.map(({ url, value: { title, progress }, excerpt }) => (
        <a key={url} href={`#${url.slice(BOARDS.length)}`} aria-current={url === BOARDS + current}>
          {title || "Untitled"} {progress && <small>{progress.done}/{progress.total} done</small>}{excerpt && <q>{excerpt}</q>}
        </a>
      ))}
      {isSearching && !loading && entries.length === 0 && <p>{error?.message ?? "No board matches."}</p>}
      <AddField label="Add a board" onEnter={(title) => createBoard(title).then((id) => location.assign(`#${id}`), onError)} />
      <p className="status">
        <b role="status">{status && (status.rejected > 0 ? "Changes were rejected" : status.unsent > 0 ? "Not synced yet" : "Synced")}</b>
        {all.kept} of {all.entries.length} ready offline
      </p>
      <footer><Avatar name={me} /> {me} <button onClick={() => signOut().catch(onError)}>Sign out</button></footer>
    </nav>
  );
}

/** A sign-out closes the syncer in all of the user's tabs. */
function Session() {
  return useConnectionState(syncer) === "closed" ? <main><p className="empty">You have signed out.</p></main> : <App />;
}

createRoot(document.getElementById("root")!).render(<StrictMode><Session /></StrictMode>);
