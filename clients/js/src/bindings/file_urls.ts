// A link to a file that stays valid, as the React, Vue and Svelte bindings show it.
import type { SynclineError } from "../base/error.js";
import type { FileReference, FileUrlOptions } from "../protocol/files.js";
import { isTransient, RETRY_PAUSE } from "../protocol/requests.js";
import { keepPlayback } from "./playback.js";
import { constant, copyKey } from "./sources.js";
import type { MaybeObject, Source } from "./sources.js";

export type MaybeFile = Pick<FileReference, "file"> | string | null | undefined;

/** The result of `useFileUrl`. */
export interface FileUrlState {
  /** Undefined until the hub has answered, and once it denies the file. The last link stays while offline. */
  url: string | undefined;
  /** Why the link could not be made or renewed. */
  error: SynclineError | null;
}

export const NO_FILE_URL: FileUrlState = { url: undefined, error: null };

/** A link is renewed after this share of its time. */
const RENEW_AT = 0.8;
/** The longest pause between two requests for a file that the hub lacks, in milliseconds. */
const MISSING_PAUSE_MAX = 30_000;

/** Changes when `fileUrlSource` would link another file. */
export function fileUrlKey(object: MaybeObject, file: MaybeFile, options?: FileUrlOptions): string {
  return copyKey(object, typeof file === "string" ? file : file?.file, options);
}

/** A subscription renews the link before it expires, and at each connection, since a restarted hub may have another secret. */
export function fileUrlSource(
  object: MaybeObject,
  file: MaybeFile,
  options: FileUrlOptions = {},
): Source<FileUrlState> {
  if (!object || !file) return constant(NO_FILE_URL);
  // A view of the reference may be removed from the object later.
  const id = typeof file === "string" ? file : file.file;
  let state = NO_FILE_URL;
  const subscribe = (changed: () => void): (() => void) => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    let latest = 0;
    let misses = 0;
    const cancel = (): number => {
      clearTimeout(timer);
      return ++latest;
    };
    const renew = (): void => {
      const request = cancel();
      const show = (next: FileUrlState, renewIn: number | null): void => {
        if (request !== latest) return;
        if (renewIn !== null) timer = setTimeout(renew, Math.max(renewIn, RETRY_PAUSE));
        if (next.url === state.url && next.error === state.error) return;
        if (state.url && next.url && next.url !== state.url) keepPlayback(state.url, next.url);
        state = next;
        changed();
      };
      const failed = (error: SynclineError): void => {
        // Its author may still be uploading it.
        const isAwaited = error.reason === "no_file" && !object.ended;
        const pause = isAwaited ? Math.min(RETRY_PAUSE * 2 ** misses++, MISSING_PAUSE_MAX) : null;
        if (object.ended || !isTransient(error)) show({ url: undefined, error }, pause);
        else show({ url: state.url, error }, error.reason === "offline" ? null : RETRY_PAUSE);
      };
      object.attachments
        .link(object, id, options)
        .then(({ url, validFor }) => show({ url, error: null }, RENEW_AT * validFor), failed);
    };
    const ends = [
      cancel,
      object.hub.on("state", () => void (object.hub.state === "connected" && renew())),
      object.on("ended", renew),
    ];
    renew();
    return () => ends.forEach((end) => end());
  };
  return { subscribe, read: () => state };
}
