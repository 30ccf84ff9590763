// The records of one part of a storage. A part's URLs begin with its prefix (users.ts).
import { CREATION, decodeRecord, EDIT, OBJECT } from "../base/records.js";
import type { Creation } from "../document/creation.js";
import type { RecordChange, Storage } from "./storage.js";

/** The URL of the list of users, which is in no part. */
export const LIST = "syncline://storage/users";
/** Where earlier clients have the list. A copy there keeps their users apart after a downgrade. Not every Storage accepts this URL. */
export const EARLIER_LIST = "";
/** The ID of the part without a prefix. */
export const FIRST = "first";

export function prefixOf(id: string): string {
  return id === FIRST ? "" : `${id} `;
}

/** The object's URL, or "" for a record that is not in the part. An object's URL has no space. */
export function urlIn(prefix: string, stored: string): string {
  const start = stored.indexOf(" ") + 1;
  return stored !== LIST && stored.slice(0, start) === prefix ? stored.slice(start) : "";
}

/** The URL and key of each record of a part. Those of the URL `skipped` may be missing. */
export async function keysIn(
  storage: Storage,
  prefix: string,
  skipped?: string,
): Promise<[string, string][]> {
  return (await storage.keys(skipped && prefix + skipped))
    .map(([url, key]): [string, string] => [urlIn(prefix, url), key])
    .filter(([url]) => url);
}

/** The changes that delete a part's records. */
export async function deletionsOf(storage: Storage, prefix: string): Promise<RecordChange[]> {
  return (await keysIn(storage, prefix)).map(([url, key]) => ({
    url: prefix + url,
    key,
    value: null,
  }));
}

/** The changes that add a part's records to another part, as if a second tab had written them there. */
export async function copiesOf(
  storage: Storage,
  { from, to }: { from: string; to: string },
): Promise<RecordChange[]> {
  const changes: RecordChange[] = [];
  for (const url of new Set((await keysIn(storage, from)).map(([url]) => url))) {
    const present = await storage.read(to + url);
    for (const [key, value] of await storage.read(from + url))
      if (!present.has(key)) changes.push({ url: to + url, key, value });
  }
  return changes;
}

/** The objects of a part that have unsent edits. The initial content of `open` is the program's own, and counts as none. */
export async function editedIn(storage: Storage, prefix: string): Promise<Set<string>> {
  const urls = new Set<string>();
  for (const [url, key] of await keysIn(storage, prefix)) {
    const creation = key === CREATION && (await storage.read(prefix + url, key)).get(key);
    if (key.startsWith(EDIT) || (creation && !decodeRecord<Creation>(creation).orOpen))
      urls.add(url);
  }
  return urls;
}

export async function hasEdits(storage: Storage, prefix: string): Promise<boolean> {
  return (await editedIn(storage, prefix)).size > 0;
}

/** Whether a part has unsent edits, but no confirmed object by which its hub could be recognized at another address. */
export async function isStranded(storage: Storage, prefix: string): Promise<boolean> {
  return (
    !(await keysIn(storage, prefix)).some(([, key]) => key === OBJECT) && hasEdits(storage, prefix)
  );
}
