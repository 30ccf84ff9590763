// The files of objects: uploads and downloads, part by part over the syncer's connection.
import { isPeerUrl } from "./address.js";
import type { Message, MessageOf } from "./codec.js";
import type { ConnectionState } from "./connection.js";
import { refuseUnknown, SynclineError, undisturbed } from "./error.js";
import type { Requests } from "./requests.js";

/** The result of an upload. Write it into the object. */
export type FileReference = { file: string; size: number; type: string };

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

/** What a transfer needs of its object. */
export interface FileOwner {
  readonly url: string;
  readonly ended: SynclineError | null;
  /** 0 until the hub has confirmed the object on this connection. */
  readonly channel: number;
}

type Fields = Partial<Pick<MessageOf<"file">, "file" | "offset" | "size" | "media_type" | "bytes">>;
/** Sends one request of a call. */
type Ask = (op: string, fields?: Fields) => Promise<Message>;

/** The size of each part but the last. It is fixed by the protocol. */
const PART_BYTES = 256 * 1024;
/** Transfers in progress, and the parts that each has on their way. Edits wait behind those parts. */
const TRANSFERS_AT_ONCE = 2;
const PARTS_AT_ONCE = 3;
/** Milliseconds between two looks at a connection or a subscription that is being made. */
const LOOK_EVERY = 20;

/** A syncer's calls for files. */
export class Files {
  /** The calls in progress. */
  private readonly calls = new Set<AbortController>();
  private running = 0;
  private readonly waiting: (() => void)[] = [];

  constructor(
    private readonly requests: Requests,
    private readonly state: () => ConnectionState,
  ) {}

  /** Fails all calls in progress. */
  disconnected(error: SynclineError): void {
    for (const call of [...this.calls]) call.abort(error.code === 503 ? offline(error.message) : error);
  }

  async upload(object: FileOwner, data: Blob | BufferSource, options: UploadOptions): Promise<FileReference> {
    const { type, signal, onProgress, ...rest } = checked(options);
    refuseUnknown(rest);
    const blob = blobOf(data);
    const { size } = blob;
    return this.call(object, signal, (ask, stop, commit) =>
      this.inTurn(async () => {
        const { file } = valueOf<FileReference>(await ask("begin", { size, media_type: String(type ?? blob.type) }));
        try {
          const read = async (offset: number): Promise<Uint8Array> => new Uint8Array(await blob.slice(offset, offset + PART_BYTES).arrayBuffer());
          await eachPart(size, stop, onProgress, async (offset) => ({ reply: ask("write", { file, offset, bytes: await read(offset) }) }));
          commit();
          return valueOf<FileReference>(await ask("finish", { file, size }));
        } catch (error) {
          this.send(object.url, "abort", { file }).catch(() => {});
          throw error;
        }
      }),
    );
  }

  async download(object: FileOwner, reference: Pick<FileReference, "file"> | string, options: TransferOptions): Promise<Blob> {
    const { signal, onProgress, ...rest } = checked(options);
    refuseUnknown(rest);
    const file = idOf(reference);
    return this.call(object, signal, (ask, stop) =>
      this.inTurn(async () => {
        const { size, type } = valueOf<FileReference>(await ask("describe", { file }));
        const parts: Blob[] = [];
        const read = async (offset: number): Promise<void> => {
          const { bytes } = (await ask("read", { file, offset })) as MessageOf<"file_part">;
          parts[offset / PART_BYTES] = new Blob([bytes as Uint8Array<ArrayBuffer>]);
        };
        await eachPart(size, stop, onProgress, async (offset) => ({ reply: read(offset) }));
        return new Blob(parts, { type });
      }),
    );
  }

  async delete(object: FileOwner, reference: Pick<FileReference, "file"> | string): Promise<void> {
    const file = idOf(reference);
    await this.call(object, undefined, (ask) => ask("delete", { file }));
  }

  list(object: FileOwner): Promise<StoredFile[]> {
    return this.call(object, undefined, async (ask) => {
      const files: StoredFile[] = [];
      for (;;) {
        const page = valueOf<(FileReference & { by: string; created_ms: number })[]>(await ask("list", { file: files.at(-1)?.file ?? "" }));
        if (page.length === 0) return files;
        for (const { created_ms, ...entry } of page) files.push({ ...entry, created: new Date(created_ms) });
      }
    });
  }

  /** Runs `work`, and rejects at once if the connection is lost, or if `signal` aborts before `work` has called `commit`. */
  private async call<R>(object: FileOwner, signal: AbortSignal | undefined, work: (ask: Ask, stop: AbortSignal, commit: () => void) => Promise<R>): Promise<R> {
    signal?.throwIfAborted();
    const call = new AbortController();
    const stop = call.signal;
    const cancel = (): void => call.abort(signal?.reason);
    const commit = (): void => signal?.removeEventListener("abort", cancel);
    const ask: Ask = async (op, fields) => {
      stop.throwIfAborted();
      return this.send(object.url, op, fields);
    };
    signal?.addEventListener("abort", cancel);
    this.calls.add(call);
    try {
      const stopped = new Promise<never>((_, reject) => stop.addEventListener("abort", () => reject(stop.reason as Error)));
      return await Promise.race([stopped, this.confirmed(object, stop).then(() => work(ask, stop, commit))]);
    } finally {
      commit();
      this.calls.delete(call);
    }
  }

  /** Waits for a connection attempt, and for an object that was created offline to reach the hub. */
  private async confirmed(object: FileOwner, stop: AbortSignal): Promise<void> {
    if (isPeerUrl(object.url)) throw new SynclineError(400, "unsupported", `${object.url} cannot have files: only a durable object at a hub can`);
    const until = performance.now() + this.requests.timeout;
    for (;;) {
      stop.throwIfAborted();
      if (object.ended) throw object.ended;
      const state = this.state();
      if (state !== "connected" && state !== "connecting") throw offline(`the syncer is ${state}`);
      if (object.channel !== 0) return;
      if (performance.now() > until) throw new SynclineError(408, "timeout", `the hub has not confirmed ${object.url} in ${this.requests.timeout} ms`);
      await new Promise((resolve) => setTimeout(resolve, LOOK_EVERY));
    }
  }

  private async inTurn<R>(transfer: () => Promise<R>): Promise<R> {
    if (this.running < TRANSFERS_AT_ONCE) this.running++;
    else await new Promise<void>((resolve) => this.waiting.push(resolve));
    try {
      return await transfer();
    } finally {
      const next = this.waiting.shift();
      if (next) next();
      else this.running--;
    }
  }

  private async send(url: string, op: string, fields: Fields = {}): Promise<Message> {
    if (this.state() !== "connected") throw offline(`the syncer is ${this.state()}`);
    try {
      return await this.requests.send({ type: "file", url, op, file: "", offset: 0, size: 0, media_type: "", bytes: new Uint8Array(), ...fields });
    } catch (error) {
      throw (error as SynclineError).reason === "unknown_message" ? new SynclineError(400, "unknown_message", "the hub does not support files: upgrade it") : error;
    }
  }
}

/** Calls `start` for one part after another, while only a few wait for their replies. */
async function eachPart(total: number, stop: AbortSignal, onProgress: TransferOptions["onProgress"], start: (offset: number) => Promise<{ reply: Promise<unknown> }>): Promise<void> {
  const open: Promise<unknown>[] = [];
  for (let started = 0, bytes = 0; bytes < total; ) {
    for (; started < total && open.length < PARTS_AT_ONCE; started += PART_BYTES) {
      const { reply } = await start(started);
      // Only the first failure is awaited.
      reply.catch(() => {});
      open.push(reply);
    }
    await open.shift();
    stop.throwIfAborted();
    bytes = Math.min(bytes + PART_BYTES, total);
    undisturbed(() => onProgress?.({ bytes, total }));
  }
  stop.throwIfAborted();
}

function checked<Options extends TransferOptions>(options: Options): Options {
  if (typeof options !== "object" || options === null) throw new SynclineError(400, "malformed", 'invalid options: expected an object, such as { type: "image/png" }');
  const { signal, onProgress } = options;
  if (signal !== undefined && typeof signal?.throwIfAborted !== "function") throw new SynclineError(400, "malformed", 'invalid option "signal": expected an AbortSignal, such as controller.signal');
  if (onProgress !== undefined && typeof onProgress !== "function") throw new SynclineError(400, "malformed", 'invalid option "onProgress": expected a function');
  return options;
}

function offline(why: string): SynclineError {
  return new SynclineError(503, "offline", `files need a connection to the hub: ${why}`);
}

function blobOf(data: Blob | BufferSource): Blob {
  if (data instanceof ArrayBuffer || ArrayBuffer.isView(data)) return new Blob([data]);
  if (typeof data?.arrayBuffer === "function" && typeof data.slice === "function") return data;
  throw new SynclineError(400, "malformed", "upload() takes a Blob, a File, an ArrayBuffer or a typed array");
}

function idOf(reference: Pick<FileReference, "file"> | string): string {
  const id: unknown = typeof reference === "string" ? reference : reference?.file;
  if (typeof id === "string" && id !== "") return id;
  throw new SynclineError(400, "malformed", 'invalid file: expected the result of upload(), or its member "file"');
}

function valueOf<T>(answer: Message): T {
  return (answer as MessageOf<"value">).value as T;
}
