// A key-value store in one append-only file, for Node. All records are also held in memory.
//
//   file  = "syncline-js 1\n", frames
//   frame = uint32 length, 4 bytes of the SHA-256 of the length, 4 bytes of that of the body, body
//   body  = varUint count, then per change: string url, string key, flag, bytes if the flag is 1
//
// A frame is one transaction. A crash can leave the last one incomplete; it is ignored. Deleted records
// stay in the file until it is rewritten.
import { createHash } from "node:crypto";
import { open, readFile, rename, rm } from "node:fs/promises";
import type { FileHandle } from "node:fs/promises";
import { dirname } from "node:path";
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { SynclineError } from "../base/error.js";
import { OBJECT } from "../base/records.js";
import { EARLIER_LIST, LIST } from "./parts.js";
import { isDiskFull } from "./process_lock.js";
import type { RecordChange } from "./storage.js";

const HEADER = Buffer.from("syncline-js 1\n");
const USER_LISTS = [LIST, EARLIER_LIST];
const FRAME_HEAD = 12;
/** The file is rewritten when it is twice the size of its records, plus this much. */
const SLACK_BYTES = 256 * 1024;
/** On closing, it is rewritten when it exceeds its records by a quarter, plus this much. */
const CLOSING_SLACK_BYTES = 4096;

/** Calls must not overlap. */
export class LogFile {
  /** By URL, then by key. */
  readonly records = new Map<string, Map<string, Uint8Array>>();
  private handle!: FileHandle;
  /** The end of the last complete frame. */
  private size = 0;
  private recordBytes = 0;
  /** After a rewrite has found the disk full: the size at which it is tried again. */
  private nextRewriteSize = 0;
  /** Whether the file still has the bytes of an object or a user that has left it. */
  private hasRemains = false;

  private constructor(private readonly path: string) {}

  static async open(path: string): Promise<LogFile> {
    const file = new LogFile(path);
    const bytes = await readFile(path).catch((error) =>
      error.code === "ENOENT" ? Buffer.alloc(0) : Promise.reject(error),
    );
    if (bytes.length === 0) await file.rewrite();
    else {
      file.replay(bytes);
      file.handle = await open(path, "r+");
    }
    return file;
  }

  async write(changes: RecordChange[]): Promise<void> {
    // A disk without room for a second file may still have room for the frame.
    if (this.size > 2 * this.recordBytes + SLACK_BYTES && this.size >= this.nextRewriteSize)
      await this.rewrite().catch((error: unknown) => {
        if (!isDiskFull(error)) throw error;
        this.nextRewriteSize = this.size + SLACK_BYTES;
      });
    await this.append(changes).catch((error: unknown) => this.startOver(error, changes));
  }

  async close(): Promise<void> {
    if (this.hasRemains || this.size > 1.25 * this.recordBytes + CLOSING_SLACK_BYTES) {
      // No record is lost by a failure, and the next closing tries again.
      await this.rewrite()
        .catch((error: unknown) => this.startOver(error, []))
        .catch(
          (error) =>
            this.hasRemains &&
            console.warn(
              `syncline: ${this.path} still has the bytes of deleted objects: ${String(error)}`,
            ),
        );
    }
    await this.handle.close();
  }

  private async append(changes: RecordChange[]): Promise<void> {
    const frame = frameOf(changes);
    await this.handle.truncate(this.size); // drops what a crash or a failed write left behind
    for (let done = 0; done < frame.length;)
      done += (await this.handle.write(frame, done, frame.length - done, this.size + done))
        .bytesWritten;
    await this.handle.datasync();
    this.size += frame.length;
    changes.forEach((change) => this.apply(change));
  }

  /**
   * Writes `changes` without free space, if they leave only the list of users: it empties the file first.
   * A crash in between leaves a valid file without records. In any other case it throws `error`.
   */
  private async startOver(error: unknown, changes: RecordChange[]): Promise<void> {
    if (!isDiskFull(error)) throw error;
    const after = new LogFile(this.path);
    for (const change of [...this.byUrl().flat(), ...changes]) after.apply(change);
    const left = after.byUrl().flat();
    if (left.some(({ url }) => !USER_LISTS.includes(url))) throw error;
    if (HEADER.length + frameOf(left).length > this.size) throw error;
    await this.handle.truncate(HEADER.length);
    this.records.clear();
    this.size = HEADER.length;
    this.recordBytes = this.nextRewriteSize = 0;
    this.hasRemains = false;
    await this.handle.datasync();
    await this.append(left);
  }

  private byUrl(): RecordChange[][] {
    return [...this.records].map(([url, records]) =>
      [...records].map(([key, value]) => ({ url, key, value })),
    );
  }

  private replay(bytes: Buffer): void {
    if (!bytes.subarray(0, HEADER.length).equals(HEADER)) {
      throw new SynclineError(
        500,
        "storage",
        `${this.path} is not a storage file of this version of @syncline/client`,
      );
    }
    for (this.size = HEADER.length; this.size + FRAME_HEAD <= bytes.length;) {
      const rest = bytes.subarray(this.size);
      const end = FRAME_HEAD + rest.readUInt32LE();
      const body = rest.subarray(FRAME_HEAD, end);
      const headIntact = checksum(rest.subarray(0, 4)).equals(rest.subarray(4, 8));
      if (!headIntact || !checksum(body).equals(rest.subarray(8, FRAME_HEAD))) {
        // After a power loss, the unwritten part of the last frame may read as zeros.
        if (
          headIntact ? end >= rest.length : rest.subarray(0, FRAME_HEAD).every((byte) => byte === 0)
        )
          return;
        throw new SynclineError(
          500,
          "storage",
          `${this.path} is damaged at byte ${this.size}: restore it from a backup, or use a new file`,
        );
      }
      changesOf(body).forEach((change) => this.apply(change));
      this.size += end;
    }
  }

  private apply({ url, key, value }: RecordChange): void {
    const records = this.records.get(url) ?? new Map<string, Uint8Array>();
    const sizeOf = (bytes: Uint8Array | null | undefined): number =>
      bytes ? url.length + key.length + bytes.length : 0;
    this.recordBytes += sizeOf(value) - sizeOf(records.get(key));
    // A wipe leaves a shorter record of the user, without the name.
    if (value && USER_LISTS.includes(url))
      this.hasRemains ||= value.length < (records.get(key)?.length ?? 0);
    if (value) records.set(key, value);
    else if (records.delete(key)) this.hasRemains ||= key === OBJECT || records.size === 0;
    if (records.size > 0) this.records.set(url, records);
    else this.records.delete(url);
  }

  /** Replaces the file atomically by one that holds only the current records. */
  private async rewrite(): Promise<void> {
    const bytes = Buffer.concat([HEADER, ...this.byUrl().map(frameOf)]);
    const handle = await open(`${this.path}.new`, "w", 0o600);
    try {
      await handle.writeFile(bytes);
      await handle.sync();
      await rename(`${this.path}.new`, this.path);
    } catch (error) {
      await handle.close();
      await rm(`${this.path}.new`, { force: true });
      throw error;
    }
    const old = this.handle as FileHandle | undefined;
    this.handle = handle;
    this.size = bytes.length;
    this.hasRemains = false;
    this.nextRewriteSize = 0;
    await old?.close();
    if (process.platform === "win32") return; // it cannot open a directory
    const directory = await open(dirname(this.path), "r");
    await directory.sync().finally(() => directory.close());
  }
}

function checksum(bytes: Uint8Array): Buffer {
  return createHash("sha256").update(bytes).digest().subarray(0, 4);
}

function frameOf(changes: RecordChange[]): Buffer {
  const encoder = encoding.createEncoder();
  encoding.writeVarUint(encoder, changes.length);
  for (const { url, key, value } of changes) {
    encoding.writeVarString(encoder, url);
    encoding.writeVarString(encoder, key);
    encoding.writeUint8(encoder, value ? 1 : 0);
    if (value) encoding.writeVarUint8Array(encoder, value);
  }
  const body = encoding.toUint8Array(encoder);
  const length = Buffer.alloc(4);
  length.writeUInt32LE(body.length);
  return Buffer.concat([length, checksum(length), checksum(body), body]);
}

function changesOf(body: Uint8Array): RecordChange[] {
  const decoder = decoding.createDecoder(body);
  return Array.from({ length: decoding.readVarUint(decoder) }, () => ({
    url: decoding.readVarString(decoder),
    key: decoding.readVarString(decoder),
    value: decoding.readUint8(decoder) ? decoding.readVarUint8Array(decoder).slice() : null,
  }));
}
