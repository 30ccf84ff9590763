// The bytes of unsent and kept files. They are apart from their object, so that opening it reads none.
import { base64Of } from "../base/base64.js";
import { SynclineError } from "../base/error.js";
import { FILES } from "../base/records.js";
import { PART_BYTES } from "../protocol/file_content.js";
import type { FileContent } from "../protocol/file_content.js";
import type { FileReference } from "../protocol/files.js";
import type { RecordChange } from "./storage.js";

/**
 * The part of store.ts that files use.
 * @shortKeys
 */
export interface PartStore {
  put(url: string, key: string, value: null): void;
  readOne(url: string, key: string): Promise<Uint8Array | undefined>;
  writeNow(changes: RecordChange[]): Promise<void>;
}

/** The URL under which the parts of an object's file are stored, each with its offset as its key. */
export function partsUrl(url: string, { file }: FileReference): string {
  return `${FILES}${file}/${url}`;
}

function offsetsOf({ size }: FileReference): number[] {
  return Array.from({ length: Math.ceil(size / PART_BYTES) }, (_, at) => at * PART_BYTES);
}

/** `each` sees each part as soon as it is read. */
export async function partsOf(
  content: FileContent,
  each?: (part: Uint8Array) => void,
): Promise<Uint8Array[]> {
  const parts: Uint8Array[] = [];
  for (let offset = 0; offset < content.size; offset += PART_BYTES) {
    const part = await content.read(offset);
    each?.(part);
    parts.push(part);
  }
  return parts;
}

/** The changes that store a file. */
export function partRecords(url: string, file: FileReference, parts: Uint8Array[]): RecordChange[] {
  return parts.map((value, at) => ({ url: partsUrl(url, file), key: `${at * PART_BYTES}`, value }));
}

export function deleteParts(store: PartStore, url: string, file: FileReference): void {
  for (const offset of offsetsOf(file)) store.put(partsUrl(url, file), `${offset}`, null);
}

/** Errors: 410 "lost"; those of the storage. */
export async function readPart(
  store: PartStore,
  url: string,
  file: FileReference,
  offset: number,
): Promise<Uint8Array> {
  const part = await store.readOne(partsUrl(url, file), `${offset}`);
  if (part?.length === Math.min(PART_BYTES, file.size - offset)) return part;
  throw new SynclineError(410, "lost", `the device no longer has the bytes of a file of ${url}`);
}

export async function readFile(store: PartStore, url: string, file: FileReference): Promise<Blob> {
  const parts: Blob[] = [];
  for (const offset of offsetsOf(file))
    parts.push(new Blob([(await readPart(store, url, file, offset)) as Uint8Array<ArrayBuffer>]));
  return new Blob(parts, { type: file.type });
}

export async function readBase64(
  store: PartStore,
  url: string,
  file: FileReference,
): Promise<string> {
  const parts: Uint8Array[] = [];
  for (const offset of offsetsOf(file)) parts.push(await readPart(store, url, file, offset));
  return base64Of(parts);
}

/** Holds the records of a syncer without a storage. */
export function memoryParts(): PartStore {
  const records = new Map<string, Uint8Array | null>();
  return {
    put: (url, key) => void records.delete(`${url} ${key}`),
    readOne: (url, key) => Promise.resolve(records.get(`${url} ${key}`) ?? undefined),
    writeNow(changes) {
      for (const { url, key, value } of changes) records.set(`${url} ${key}`, value);
      return Promise.resolve();
    },
  };
}
