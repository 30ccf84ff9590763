// An object that was opened while the storage was blocked or failing has not seen its stored copy. Usually the two
// continue like the copies of two tabs. This file handles a stored copy of another object at that URL.
import * as Y from "yjs";
import { SynclineError } from "../base/error.js";
import { CREATION, decodeRecord, EDIT, OBJECT } from "../base/records.js";
import type { Metadata } from "../protocol/metadata.js";
import type { Creation } from "../document/creation.js";
import { baseOf } from "../document/incarnation.js";
import { BASE } from "./base.js";
import type { RecordChange } from "./storage.js";
import { asRejected, beginsWith } from "./tokenless.js";

type Records = Map<string, Uint8Array>;

/** The further changes that keep the `stored` records from being lost to the `changes` of such an object. */
export function protect(url: string, stored: Records, changes: RecordChange[]): RecordChange[] {
  const written: Records = new Map(
    changes.flatMap(({ key, value }) => (value ? [[key, value]] : [])),
  );
  if (!written.has(OBJECT) && !written.has(CREATION))
    return stored.has(CREATION) ? [{ url, key: CREATION, value: stored.get(CREATION)! }] : [];
  const other = otherObjectIn(url, stored, written);
  if (!other || beginsWith(written, other)) return [];
  return [
    ...[...stored.keys()]
      .filter((key) => key.startsWith(EDIT))
      .map((key) => ({ url, key, value: null })),
    ...[...asRejected(url, other, stored, other.error)]
      .filter(([key]) => !stored.has(key))
      .map(([key, value]) => ({ url, key, value })),
  ];
}

/** Whether a closing page must leave out this change of such an object, since it cannot call `protect`. */
export function replacesCopy({ key, value }: RecordChange): boolean {
  return key === OBJECT || (key === CREATION && !value);
}

/** The content of an unsent `create`, or of an object that the hub no longer has. */
function otherObjectIn(
  url: string,
  stored: Records,
  written: Records,
): { state: Uint8Array; error: SynclineError } | null {
  const [before, after] = [stored, written].map((records) =>
    recordIn<{ metadata: Metadata; incarnation: string }>(records, OBJECT),
  );
  if (!before) {
    const creation = recordIn<Creation>(stored, CREATION);
    const error = new SynclineError(409, "exists", `${url} already exists`);
    return creation && !creation.orOpen ? { state: creation.state, error } : null;
  }
  if (!after || !before.metadata.durable) return null;
  if (baseOf(before.incarnation) === baseOf(after.incarnation)) return null;
  const base = [...stored.keys()].filter((key) => key.startsWith(BASE + before.incarnation));
  return {
    state: Y.mergeUpdates(base.map((key) => recordIn<Uint8Array>(stored, key)!)),
    error: new SynclineError(410, "lost", `another object has replaced the stored copy of ${url}`),
  };
}

function recordIn<T>(records: Records, key: string): T | undefined {
  const bytes = records.get(key);
  return bytes && decodeRecord<T>(bytes);
}
