// The files of objects: uploads and downloads, part by part over the syncer's connection, and links.
import { encodeUtf8 } from "lib0/string";
import { abort, reasonOf, throwIfAborted } from "../base/abort.js";
import {
  invalidOption,
  malformed,
  refuseUnknown,
  SynclineError,
  undisturbed,
} from "../base/error.js";
import { hubOf } from "../base/hub_url.js";
import type { Message, MessageOf } from "./codec.js";
import type { Connection } from "./connection.js";
import { contentOf, PART_BYTES } from "./file_content.js";
import type { Requests } from "./requests.js";
import { TransferWindow } from "./transfer_window.js";

/** The result of an upload. Write it into the object. */
export type FileReference = { file: string; size: number; type: string };

/** A reference, or the ID in it. */
export type FileOrId = Pick<FileReference, "file"> | string;

/** An entry of `DataObject.files`. */
export interface StoredFile extends FileReference {
  /** The identity that has uploaded it. */
  by: string;
  created: Date;
}

export interface TransferOptions {
  /** Cancels the transfer, which then rejects with the signal's reason. */
  signal?: AbortSignal | undefined;
  /** Called after each part, with the bytes that the hub has stored, or that have arrived from it. */
  onProgress?: ((progress: { bytes: number; total: number }) => void) | undefined;
}

export interface UploadOptions extends TransferOptions {
  /** The media type. By default that of the Blob, or else "application/octet-stream". */
  type?: string | undefined;
}

export interface FileUrlOptions {
  /** The name under which a browser saves the file. */
  name?: string | undefined;
}

/** What a transfer needs of its object. */
export interface FileOwner {
  readonly url: string;
  readonly ended: SynclineError | null;
  readonly waiting: SynclineError | null;
  /** 0 until the hub has confirmed the object on this connection. */
  readonly channel: number;
}

type Fields = Partial<Pick<MessageOf<"file">, "file" | "offset" | "size" | "media_type" | "bytes">>;
/** Sends one request of a call. */
type Ask = (op: string, fields?: Fields) => Promise<Message>;
/** A request that was sent. */
type Started = { reply: Promise<unknown> };

/** Transfers of more than a part that are in progress. Uploads are fewer, since the hub ends one that pauses too long. */
const UPLOADS_AT_ONCE = 2;
const DOWNLOADS_AT_ONCE = 6;
/** The parts that are on their way on a fast connection. */
const PARTS_AT_ONCE = 3;
/** A request for a small file counts as at least these bytes, so that 16 to 48 are on their way. */
const REQUEST_BYTES = 16 * 1024;
/** Milliseconds between two looks at a connection or a subscription that is being made. */
const LOOK_EVERY = 20;

/** Uploads and downloads never wait for each other, nor small files for large ones. */
class Direction {
  /** The large transfers, and the bytes of their parts. */
  private readonly turns: TransferWindow;
  private readonly parts = new TransferWindow(PART_BYTES, PARTS_AT_ONCE * PART_BYTES);
  private readonly smallFiles = new TransferWindow(PART_BYTES, PARTS_AT_ONCE * PART_BYTES);

  constructor(atOnce: number) {
    this.turns = new TransferWindow(atOnce);
  }

  /** Runs `work` in the turn of a file of `size` bytes. */
  run<R>(size: number, work: () => Promise<R>): Promise<R> {
    return isSmall(size)
      ? this.smallFiles.run(Math.max(size, REQUEST_BYTES), work)
      : this.turns.run(1, work);
  }

  /** Calls `start` for one part after another. Only one waits for the window, so that transfers take turns. REQUIRES: inside `run`. */
  async eachPart(
    total: number,
    stop: AbortSignal,
    onProgress: TransferOptions["onProgress"],
    start: (offset: number) => Promise<Started>,
    from = 0,
  ): Promise<void> {
    const open: Promise<unknown>[] = [];
    let reported: Promise<void> = Promise.resolve();
    for (let offset = from; offset < total; offset += PART_BYTES) {
      if (open.length === PARTS_AT_ONCE) await open.shift();
      const bytes = Math.min(offset + PART_BYTES, total);
      const { reply } = await (isSmall(total)
        ? start(offset)
        : this.startPart(bytes - offset, () => start(offset)));
      reported = Promise.all([reported, reply]).then(() => report(stop, onProgress, bytes, total));
      // Only the first failure is awaited.
      reported.catch(() => {});
      open.push(reported);
    }
    await reported;
    throwIfAborted(stop);
  }

  /** Resolves when the part was sent. It occupies the window until its reply. */
  private startPart(bytes: number, start: () => Promise<Started>): Promise<Started> {
    return new Promise((resolve, reject) => {
      const send = async (): Promise<unknown> => {
        const started = await start();
        resolve(started);
        return started.reply;
      };
      this.parts.run(bytes, send).catch(reject);
    });
  }
}

/** A syncer's calls for files. */
export class Files {
  /** The calls in progress. */
  readonly calls = new Map<AbortController, FileOwner>();
  private readonly uploads = new Direction(UPLOADS_AT_ONCE);
  private readonly downloads = new Direction(DOWNLOADS_AT_ONCE);

  constructor(
    private readonly requests: Requests,
    private readonly hub: Pick<Connection, "state" | "url">,
  ) {}

  /** Fails all calls in progress. */
  disconnected(error: SynclineError): void {
    for (const call of [...this.calls.keys()])
      abort(call, error.code === 503 ? offline(error.message) : error);
  }

  async upload(
    object: FileOwner,
    data: Blob | BufferSource,
    options: UploadOptions,
  ): Promise<FileReference> {
    const { type, signal, onProgress, ...rest } = checked(options);
    refuseUnknown(rest);
    const { size, type: ownType, read } = contentOf(data);
    return this.call(object, signal, (ask, stop, commit) =>
      this.uploads.run(size, async () => {
        const content = isSmall(size) && size > 0 ? { bytes: await read(0) } : null;
        const begun = valueOf<FileReference>(
          await ask("begin", { size, media_type: String(type ?? ownType), ...content }),
        );
        const { file } = begun;
        // A hub that holds too much content of other uploads ignores it.
        const isStored = content !== null && begun.size === size;
        try {
          if (isStored) report(stop, onProgress, size, size);
          else
            await this.uploads.eachPart(size, stop, onProgress, async (offset) => ({
              reply: ask("write", { file, offset, bytes: await read(offset) }),
            }));
          commit();
          return isStored ? begun : valueOf<FileReference>(await ask("finish", { file, size }));
        } catch (error) {
          this.send(object.url, isStored ? "delete" : "abort", { file }).catch(() => {});
          throw error;
        }
      }),
    );
  }

  /** Uploads a file with a derived ID, or what the hub still lacks of it. Its object need not be open. */
  attach(
    url: string,
    { file, size, type }: FileReference,
    proof: Uint8Array,
    read: (offset: number) => Promise<Uint8Array>,
    signal: AbortSignal,
  ): Promise<void> {
    const object = { url, ended: null, waiting: null, channel: -1 };
    return this.call(object, signal, (ask, stop) =>
      this.uploads.run(size, async () => {
        const stored = valueOf<{ size: number; complete?: true }>(
          await ask("attach", { file, size, media_type: type, bytes: proof }),
        );
        if (stored.complete) return;
        const write = async (offset: number): Promise<Started> => ({
          reply: ask("write", { file, offset, bytes: await read(offset) }),
        });
        await this.uploads.eachPart(size, stop, undefined, write, stored.size);
        await ask("finish", { file, size });
      }),
    );
  }

  async download(
    object: FileOwner,
    reference: Pick<FileReference, "file"> | string,
    options: TransferOptions,
  ): Promise<Blob> {
    const { signal, onProgress, ...rest } = checked(options);
    refuseUnknown(rest);
    const file = idOf(reference);
    // The reference's size is only a hint. It lets a small file's content be asked for at once.
    const hint = Number((reference as FileReference).size);
    const expected = hint > 0 && isSmall(hint) ? hint : 0;
    return this.call(object, signal, async (ask, stop) => {
      const parts: Blob[] = [];
      const read = async (offset: number): Promise<void> => {
        const { bytes } = (await ask("read", { file, offset })) as MessageOf<"file_part">;
        parts[offset / PART_BYTES] = new Blob([bytes as Uint8Array<ArrayBuffer>]);
      };
      // If that read fails, it is repeated below.
      const [about] = await this.downloads.run(expected, () =>
        Promise.all([ask("describe", { file }), expected > 0 ? read(0).catch(() => {}) : null]),
      );
      const { size, type } = valueOf<FileReference>(about);
      if (parts[0]?.size === size) report(stop, onProgress, size, size);
      else
        await this.downloads.run(size, () =>
          this.downloads.eachPart(size, stop, onProgress, async (offset) => ({
            reply: read(offset),
          })),
        );
      return new Blob(parts, { type });
    });
  }

  /** Resolves to a link, and the milliseconds for which it is valid. */
  async link(
    object: FileOwner,
    reference: Pick<FileReference, "file"> | string,
    options: FileUrlOptions,
  ): Promise<{ url: string; validFor: number }> {
    if (typeof options !== "object" || options === null)
      throw malformed('invalid options: expected an object, such as { name: "plan.pdf" }');
    const { name = "", ...rest } = options;
    refuseUnknown(rest);
    if (typeof name !== "string") throw invalidOption("name", "a string");
    const fields = { file: idOf(reference), bytes: encodeUtf8(name) };
    const link = valueOf<{ url: string; valid_ms: number }>(
      await this.call(object, undefined, (ask) => ask("link", fields)),
    );
    // This keeps a proxy's path prefix, and drops the query, which may hold a token.
    const { url } = this.hub;
    return {
      url: `${new URL(url).protocol.replace("ws", "http")}//${hubOf(url)}${link.url}`,
      validFor: link.valid_ms,
    };
  }

  async delete(object: FileOwner, reference: Pick<FileReference, "file"> | string): Promise<void> {
    const file = idOf(reference);
    await this.call(object, undefined, (ask) => ask("delete", { file }));
  }

  list(object: FileOwner): Promise<StoredFile[]> {
    return this.call(object, undefined, async (ask) => {
      const files: StoredFile[] = [];
      for (;;) {
        const page = valueOf<(FileReference & { by: string; created_ms: number })[]>(
          await ask("list", { file: files.at(-1)?.file ?? "" }),
        );
        if (page.length === 0) return files;
        for (const { created_ms, ...entry } of page)
          files.push({ ...entry, created: new Date(created_ms) });
      }
    });
  }

  /** Runs `work`, and rejects at once if the connection is lost, or if `signal` aborts before `work` has called `commit`. */
  private async call<R>(
    object: FileOwner,
    signal: AbortSignal | undefined,
    work: (ask: Ask, stop: AbortSignal, commit: () => void) => Promise<R>,
  ): Promise<R> {
    throwIfAborted(signal);
    const call = new AbortController();
    const stop = call.signal;
    const cancel = (): void => abort(call, reasonOf(signal!));
    const commit = (): void => signal?.removeEventListener("abort", cancel);
    const ask: Ask = async (op, fields) => {
      throwIfAborted(stop);
      return this.send(object.url, op, fields);
    };
    signal?.addEventListener("abort", cancel);
    this.calls.set(call, object);
    // The call's requests are made later, when another user's object may have replaced this one.
    this.requests.handlers.ahead(object.url, false)?.catch((error: unknown) => abort(call, error));
    try {
      const stopped = new Promise<never>((_, reject) =>
        stop.addEventListener("abort", () => reject(stop.reason as Error)),
      );
      return await Promise.race([
        stopped,
        this.confirmed(object, stop).then(() => work(ask, stop, commit)),
      ]);
    } finally {
      commit();
      this.calls.delete(call);
    }
  }

  /** Waits for a connection attempt, and for an object that was created offline to reach the hub. */
  private async confirmed(object: FileOwner, stop: AbortSignal): Promise<void> {
    const until = performance.now() + this.requests.timeout;
    for (;;) {
      throwIfAborted(stop);
      if (object.ended) throw object.ended;
      const { state } = this.hub;
      if (state !== "connected" && state !== "connecting") throw offline(`the syncer is ${state}`);
      // The hub answers for a copy without a grant.
      if (object.channel !== 0 || object.waiting?.reason === "not_found") return;
      if (performance.now() > until)
        throw new SynclineError(
          408,
          "timeout",
          `the hub has not confirmed ${object.url} in ${this.requests.timeout} ms`,
        );
      await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY));
    }
  }

  private async send(url: string, op: string, fields: Fields = {}): Promise<Message> {
    const { state } = this.hub;
    if (state !== "connected") throw offline(`the syncer is ${state}`);
    return this.requests.send({
      type: "file",
      url,
      op,
      file: "",
      offset: 0,
      size: 0,
      media_type: "",
      bytes: new Uint8Array(),
      ...fields,
    });
  }
}

function isSmall(size: number): boolean {
  return size < PART_BYTES;
}

/** Throws if the transfer was stopped, also by `onProgress`. */
function report(
  stop: AbortSignal,
  onProgress: TransferOptions["onProgress"],
  bytes: number,
  total: number,
): void {
  throwIfAborted(stop);
  undisturbed(() => onProgress?.({ bytes, total }));
  throwIfAborted(stop);
}

export function checked<Options extends object>(options: Options): Options {
  if (typeof options !== "object" || options === null)
    throw malformed('invalid options: expected an object, such as { type: "image/png" }');
  const { signal, onProgress } = options as TransferOptions;
  if (signal !== undefined && typeof signal?.aborted !== "boolean")
    throw invalidOption("signal", "an AbortSignal, such as controller.signal");
  if (onProgress !== undefined && typeof onProgress !== "function")
    throw invalidOption("onProgress", "a function");
  return options;
}

function offline(why: string): SynclineError {
  return new SynclineError(503, "offline", `files need a connection to the hub: ${why}`);
}

export function idOf(reference: FileOrId): string {
  const id: unknown = typeof reference === "string" ? reference : reference?.file;
  if (typeof id === "string" && id !== "") return id;
  throw malformed('invalid file: expected the result of upload(), or its member "file"');
}

function valueOf<T>(answer: Message): T {
  return (answer as MessageOf<"value">).value as T;
}
