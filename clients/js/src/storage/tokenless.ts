// Passes the edits that were made without a token to the user who signs in.
import * as Y from "yjs";
import { SynclineError } from "../base/error.js";
import { CREATION, decodeRecord, EDIT, OBJECT, REQUESTS } from "../base/records.js";
import type { Creation } from "../document/creation.js";
import { Notices } from "../rejected/notices.js";
import { REJECTED, RejectedEdits } from "../rejected/rejected.js";
import { writesOf } from "../rejected/writes.js";
import { BASE } from "./base.js";
import { decodeEdit } from "./edit_record.js";
import { partsUrl } from "./file_bytes.js";
import { editedIn } from "./parts.js";
import { decodeRequest, requestRecord } from "./request_record.js";
import type { RecordChange, Storage } from "./storage.js";

type Records = Map<string, Uint8Array>;
type Beginning = Pick<Creation, "state"> & Partial<Creation>;

/**
 * The changes that add the edits of the part `from`, which has never reached a hub, to the part `to`. Unless `maySend`,
 * they become rejected edits. So do those of an object whose copy in `to` has another beginning.
 */
export async function tokenlessEdits(
  storage: Storage,
  { from, to, maySend }: { from: string; to: string; maySend: boolean },
): Promise<RecordChange[]> {
  const changes: RecordChange[] = [];
  const unsigned = (url: string): SynclineError =>
    new SynclineError(401, "signed_out", `${url} was edited while no user was signed in`);
  const edited = await editedIn(storage, from);
  for (const bytes of edited.delete(REQUESTS)
    ? (await storage.read(from + REQUESTS)).values()
    : []) {
    const request = decodeRequest(bytes);
    const { url, file } = request;
    const kept = new RejectedEdits(null);
    const edit = kept.addRequest(request, unsigned(url));
    const record = maySend
      ? requestRecord(request)
      : { url, key: REJECTED + edit.id, value: kept.encode(edit) };
    changes.push({ ...record, url: to + record.url });
    // Its object may have no other edit.
    if (maySend) edited.add(url);
    for (const [key, value] of file ? await storage.read(from + partsUrl(url, file)) : [])
      changes.push({ url: to + partsUrl(url, file!), key, value });
  }
  for (const url of edited) {
    const [records, present] = [await storage.read(from + url), await storage.read(to + url)];
    const bytes = records.get(CREATION);
    const creation = bytes && decodeRecord<Creation>(bytes);
    const isTaken = present.has(OBJECT) || present.has(CREATION);
    const fits = maySend && (!isTaken || (creation?.orOpen && beginsWith(present, creation)));
    if (isTaken) records.delete(CREATION);
    const error = unsigned(url);
    for (const [key, value] of fits ? records : asRejected(url, creation, records, error))
      if (!present.has(key)) changes.push({ url: to + url, key, value });
  }
  return changes;
}

/** Whether a stored copy has the initial content of `creation`, under the same IDs. */
export function beginsWith(copy: Records, creation: Beginning): boolean {
  const clientsOf = (update: Uint8Array): number[] => [...Y.parseUpdateMeta(update).to.keys()];
  const known = [...copy].flatMap(([key, bytes]) => {
    if (key === CREATION) return clientsOf(decodeRecord<Creation>(bytes).state);
    return key.startsWith(BASE) ? clientsOf(decodeRecord(bytes)) : [];
  });
  return clientsOf(creation.state).every((client) => known.includes(client));
}

/** The rejected edits among `records`, with a further one for the unsent edits. */
export function asRejected(
  url: string,
  creation: Beginning | undefined,
  records: Records,
  error: SynclineError,
): Records {
  const result = new Map([...records].filter(([key]) => key.startsWith(REJECTED)));
  const kept = new RejectedEdits(null);
  const confirmed = creation ? [creation.state] : [];
  const queue = [...records.keys()]
    .filter((key) => key.startsWith(EDIT))
    .sort()
    .map((key) => decodeEdit(records.get(key)!).edit);
  const doc = new Y.Doc();
  for (const update of [...confirmed, ...queue.map((edit) => edit.update)])
    Y.applyUpdate(doc, update);

  const notices = new Notices(
    url,
    kept,
    () => ({ confirmed, queue }),
    (writes) => writes,
  );
  if (creation?.orOpen)
    notices.add(
      error,
      [],
      queue.flatMap(({ update }) => writesOf(update, doc)),
    );
  else notices.addCopy(error, doc);
  for (const notice of notices.take()) if (notice.edit) notices.warn(notice);
  for (const edit of kept.list()) result.set(REJECTED + edit.id, kept.encode(edit));
  return result;
}
