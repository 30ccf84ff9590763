// The record of a stored request. Its key counts as an edit, and its format is unknown to version 0.6.
// So a tab of that version refuses to sign out, and tells its user to upgrade.
import { decodeRecord, EDIT, encodeRecord, REQUESTS } from "../base/records.js";
import type { StoredRequest } from "../rejected/stored_request.js";
import type { RecordChange } from "./storage.js";

const FORMAT = 2;

export const requestKey = ({ id, url }: StoredRequest): string => `${EDIT}${id} ${url}`;

/** The URL of the object that a request's key names. */
export const urlInRequestKey = (key: string): string => key.slice(key.indexOf(" ") + 1);

export function requestRecord(request: StoredRequest): RecordChange {
  return { url: REQUESTS, key: requestKey(request), value: encodeRecord(request, FORMAT) };
}

export const decodeRequest = (bytes: Uint8Array): StoredRequest => decodeRecord(bytes, FORMAT);
