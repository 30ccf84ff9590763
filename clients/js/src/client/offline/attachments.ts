// The files whose bytes the device has: unsent, rejected and kept ones.
//
// Exactly one record owns a file's bytes: a stored request, a rejected edit, or "file/ID" among the
// records of the object's copy.
import { throwIfAborted } from "../../base/abort.js";
import { isPeerUrl } from "../../base/address.js";
import { malformed, refuseUnknown, SynclineError } from "../../base/error.js";
import { CREATION, decodeRecord, encodeRecord, KEPT_FILE, OBJECT } from "../../base/records.js";
import { contentOf, hasBlobs, requireBlobs } from "../../protocol/file_content.js";
import { FileProof } from "../../protocol/file_proof.js";
import { checked, idOf } from "../../protocol/files.js";
import type {
  FileOrId,
  FileReference,
  FileUrlOptions,
  TransferOptions,
} from "../../protocol/files.js";
import { baseOf } from "../../document/incarnation.js";
import type { RejectedEdit } from "../../rejected/rejected.js";
import type { StoredRequest, Target } from "../../rejected/stored_request.js";
import {
  deleteParts,
  partRecords,
  partsOf,
  readBase64,
  readFile,
  readPart,
} from "../../storage/file_bytes.js";
import type { Store } from "../../storage/store.js";
import type { Wire } from "../../replica/wire.js";
import type { Copy } from "../copy.js";
import type { StoredRequests } from "./stored_requests.js";

export interface AttachOptions {
  /** The media type. By default that of the Blob, or else "application/octet-stream". */
  type?: string | undefined;
  /** Whether the bytes stay in the storage after the upload. */
  keep?: boolean | undefined;
}

export interface DownloadOptions extends TransferOptions {
  /** Whether the bytes stay in the storage, for use offline. */
  keep?: boolean | undefined;
}

/** A link, and the milliseconds for which it is valid. */
type Link = { url: string; validFor: number };

const BYTES = "application/octet-stream";
/** As the hub demands. */
const MEDIA_TYPE = /^(?=.*\/)[ -~]{1,255}$/;
/** The types that cannot run a script with the page's origin. */
const HARMLESS = /^(image\/(png|jpeg|gif|webp|avif|bmp)|(audio|video)\/[\w.-]+)$/i;
/** Milliseconds until a `blob:` URL is revoked. */
const LINK_TIME = 2 * 3600 * 1000;

function fileOf(edit: RejectedEdit): FileReference {
  if (edit?.file) return edit.file;
  throw malformed("the rejected edit is not that of a file");
}

export class Attachments {
  /** The `blob:` URLs, each with the timer that revokes it. */
  private readonly links = new Map<string, ReturnType<typeof setTimeout>>();

  constructor(
    readonly requests: StoredRequests,
    private readonly store: Store | null,
    private readonly wire: Wire,
  ) {}

  async attach(
    object: Copy,
    data: Blob | BufferSource,
    options: AttachOptions,
  ): Promise<FileReference> {
    const { type: given, keep = false, ...rest } = checked(options);
    refuseUnknown(rest);
    const { url, replica } = object;
    const content = contentOf(data);
    const type = String(given ?? content.type) || BYTES;
    if (isPeerUrl(url)) return this.wire.files.upload(object, data, { type });
    if (keep) this.requireStore();
    if (!MEDIA_TYPE.test(type))
      throw malformed(
        "invalid media type: expected TYPE/SUBTYPE, such as image/jpeg, in at most 255 ASCII characters",
      );
    if (object.ended) throw object.ended;
    replica.rights.requireWriter();
    if (!object.durable)
      throw new SynclineError(
        400,
        "unsupported",
        `${url} cannot have files: only a durable object can`,
      );
    const request = await this.requests.add(url, async () => {
      const proof = new FileProof();
      const parts = await partsOf(content, (part) => proof.add(part));
      const file = { file: proof.fileId(type), size: content.size, type };
      if (object.ended && object.ended.reason !== "unsubscribed") throw object.ended;
      const target = this.targetOf(object);
      return [{ file, proof: proof.bytes, keep, target }, partRecords(url, file, parts)];
    });
    return { ...request!.file! };
  }

  /** Uploads the file of a request. Resolves to the function that hands its bytes on. */
  async send(request: StoredRequest, signal: AbortSignal): Promise<() => void> {
    const { url, proof } = request;
    const [file, { parts }] = [request.file!, this.requests];
    const read = (offset: number): Promise<Uint8Array> => readPart(parts, url, file, offset);
    await this.wire.files.attach(url, file, proof!, read, signal);
    const has = (key: string): Promise<unknown> => this.store!.readOne(url, key);
    // Nothing would delete the bytes of a copy that is gone.
    const keeps = request.keep && ((await has(OBJECT)) ?? (await has(CREATION)));
    return () =>
      keeps
        ? this.store!.put(url, KEPT_FILE + file.file, encodeRecord(file))
        : deleteParts(parts, url, file);
  }

  async download(object: Copy, reference: FileOrId, options: DownloadOptions): Promise<Blob> {
    const { keep = false, ...transfer } = checked(options);
    const { signal, onProgress, ...rest } = transfer;
    refuseUnknown(rest);
    const { url } = object;
    const id = idOf(reference);
    requireBlobs("fileUrl()");
    if (keep) this.requireStore();
    const mayBeLocal = this.store !== null || this.unsent(url, id) !== undefined;
    const local =
      mayBeLocal && (await this.read(url, id, (file) => readFile(this.requests.parts, url, file)));
    if (local) {
      throwIfAborted(signal);
      onProgress?.({ bytes: local.size, total: local.size });
    }
    const blob = local || (await this.wire.files.download(object, reference, transfer));
    if (!keep || this.setKeep(url, id, true) || local) return blob;
    const file = { file: id, size: blob.size, type: blob.type };
    const records = partRecords(url, file, await partsOf(contentOf(blob)));
    // Nothing would delete the bytes of a copy that is gone.
    if (object.ended) throw object.ended;
    await this.store!.writeNow([
      ...records,
      { url, key: KEPT_FILE + id, value: encodeRecord(file) },
    ]);
    return blob;
  }

  async link(object: Copy, reference: FileOrId, options: FileUrlOptions): Promise<Link> {
    const { url } = object;
    const id = idOf(reference);
    const local = (): Promise<Link | null> => this.read(url, id, (file) => this.linkTo(url, file));
    return (
      (this.unsent(url, id) && (await local())) ??
      this.wire.files.link(object, id, options).catch(async (error: SynclineError) => {
        const kept = error.reason === "offline" && (await local());
        if (!kept) throw error;
        return kept;
      })
    );
  }

  async rejectedBlob(edit: RejectedEdit): Promise<Blob> {
    const file = fileOf(edit);
    requireBlobs("rejectedFileUrl()");
    return readFile(this.requests.parts, edit.url, file);
  }

  async rejectedUrl(edit: RejectedEdit): Promise<string> {
    const file = fileOf(edit);
    return (await this.linkTo(edit.url, file)).url;
  }

  async delete(object: Copy, reference: FileOrId): Promise<void> {
    const { url } = object;
    const id = idOf(reference);
    const queued = this.requests.of(url).find(({ file }) => file?.file === id);
    if (!queued) return this.wire.files.delete(object, id).then(() => this.forgetKept(url, id));
    this.cancel(queued);
    // The hub may have all of it already. Otherwise it has no such file.
    await this.wire.files.delete(object, id).catch(() => {});
    await this.store?.save();
  }

  async forget({ url }: Copy, reference: FileOrId): Promise<void> {
    const id = idOf(reference);
    this.setKeep(url, id, false);
    await this.forgetKept(url, id);
    await this.store?.save();
  }

  /** Drops a request, with its bytes. */
  cancel(request: StoredRequest): void {
    this.requests.remove(request);
    if (request.file) deleteParts(this.requests.parts, request.url, request.file);
  }

  revokeLinks(): void {
    for (const url of [...this.links.keys()]) this.revoke(url);
  }

  private requireStore(): void {
    if (!this.store) throw malformed('"keep" needs the option "storage"');
  }

  private targetOf({ replica: { lineage } }: Copy): Target | null {
    if (lineage.confirmed) return { base: baseOf(lineage.incarnation) };
    const { identity } = this.wire;
    return lineage.creation?.orOpen === false && identity ? { owner: identity } : null;
  }

  /** The reference of a file that is queued or rejected. */
  private unsent(url: string, id: string): FileReference | undefined {
    const files = [...this.requests.of(url), ...this.wire.rejected.list(url)].map(
      ({ file }) => file,
    );
    return files.find((file) => file?.file === id) ?? undefined;
  }

  /** Returns false unless the file is queued. */
  private setKeep(url: string, id: string, keep: boolean): boolean {
    const queued = this.requests.of(url).find(({ file }) => file?.file === id);
    if (queued) this.requests.update(Object.assign(queued, { keep }));
    return queued !== undefined;
  }

  private async kept(url: string, id: string): Promise<FileReference | undefined> {
    const bytes = await this.store?.readOne(url, KEPT_FILE + id).catch(() => undefined);
    return bytes && decodeRecord<FileReference>(bytes);
  }

  private async forgetKept(url: string, id: string): Promise<void> {
    const file = await this.kept(url, id);
    if (!file) return;
    this.store!.put(url, KEPT_FILE + id, null);
    deleteParts(this.store!, url, file);
  }

  /** Resolves to null if the device lacks the bytes. An upload that ends meanwhile deletes them. */
  private async read<T>(
    url: string,
    id: string,
    use: (file: FileReference) => Promise<T>,
  ): Promise<T | null> {
    const file = this.unsent(url, id) ?? (await this.kept(url, id));
    return file ? use(file).catch(() => null) : null;
  }

  private async linkTo(object: string, file: FileReference): Promise<Link> {
    const { parts } = this.requests;
    const type = HARMLESS.test(file.type) ? file.type : BYTES;
    if (!hasBlobs())
      return {
        url: `data:${type};base64,${await readBase64(parts, object, file)}`,
        validFor: LINK_TIME,
      };
    const url = URL.createObjectURL(await readFile(parts, object, { ...file, type }));
    this.links.set(
      url,
      setTimeout(() => this.revoke(url), LINK_TIME),
    );
    return { url, validFor: LINK_TIME };
  }

  private revoke(url: string): void {
    clearTimeout(this.links.get(url));
    this.links.delete(url);
    URL.revokeObjectURL(url);
  }
}
