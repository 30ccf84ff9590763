// What deleting a user's data would lose.
import { SynclineError } from "../base/error.js";
import { LOST, REQUESTS } from "../base/records.js";
import { REJECTED } from "../rejected/rejected.js";
import { editedIn, keysIn } from "./parts.js";
import { urlInRequestKey } from "./request_record.js";
import type { Storage } from "./storage.js";

/**
 * The URLs of the objects that have such edits.
 * @shortKeys
 */
export interface Losses {
  unsent: string[];
  rejected: string[];
  /** Set if some of them are those of a user whose token the syncer lacks. */
  needSignIn?: boolean;
}

const NAMED_URLS_MAX = 3;

/** Each part has its prefix, and a text to append to its URLs. */
export async function lossesIn(storage: Storage, parts: [string, string][]): Promise<Losses> {
  const losses: Losses = { unsent: [], rejected: [] };
  for (const [prefix, place] of parts) {
    for (const url of await editedIn(storage, prefix))
      if (url !== REQUESTS) losses.unsent.push(url + place);
    for (const [url, key] of await keysIn(storage, prefix)) {
      if (url === REQUESTS) losses.unsent.push(urlInRequestKey(key) + place);
      if (key === LOST) losses.unsent.push(url + place);
      if (key.startsWith(REJECTED)) losses.rejected.push(url + place);
    }
  }
  return losses;
}

/** Throws the error of `Syncer.signOut` if there is a loss. `cause` is why sending has failed. */
export function requireNoLoss(
  { unsent, rejected, needSignIn }: Losses,
  cause?: Error | null,
): void {
  // Not 409, which makes pages offer a wipe. That would leave this user's data.
  if (needSignIn)
    throw new SynclineError(
      401,
      "signed_out",
      `cannot sign out without a token: the last user must sign in again to send her edits of ${listOf([...unsent, ...rejected])}`,
    );
  if (unsent.length > 0)
    throw new SynclineError(
      409,
      "unsent_edits",
      `cannot sign out: the hub lacks edits of ${listOf(unsent)}${cause ? ` (${cause.message})` : ""}; try again later, or delete them with wipe()`,
    );
  if (rejected.length > 0)
    throw new SynclineError(
      409,
      "rejected_edits",
      `cannot sign out: edits of ${listOf(rejected)} were rejected; resume or discard them, or delete them with wipe()`,
    );
}

/** Throws the error of `Syncer.close` if there are such objects. */
export function requireNoneDropped(urls: string[]): void {
  if (urls.length === 0) return;
  throw new SynclineError(
    409,
    "unsent_edits",
    `the syncer has closed, and edits of ${listOf(urls)} may be lost: close it only after flush(), or save() with a storage, has succeeded`,
  );
}

function listOf(urls: string[]): string {
  const all = [...new Set(urls)];
  const more = all.splice(NAMED_URLS_MAX).length;
  return all.join(", ") + (more > 0 ? ` and ${more} more` : "");
}
