// What a data object needs from its syncer.
import type { Trace } from "../base/trace.js";
import type { EditOp, Message } from "../protocol/codec.js";
import type { Connection } from "../protocol/connection.js";
import type { Files } from "../protocol/files.js";
import type { RightsQueries } from "../protocol/members.js";
import type { SyncerRejection } from "../rejected/events.js";
import type { RejectedEdits } from "../rejected/rejected.js";
import type { UnheardRejections } from "../rejected/unheard.js";
import type { ConditionalEditResult } from "./edit.js";

/** What has happened to a copy: an edit here, one of another client, or its object's end. */
export type CopyChange = "local" | "remote" | "gone";

/** @shortKeys */
export interface Wire {
  /** Whether typed forms in assigned values name kinds. */
  readonly typedForms: boolean;
  /** Whether reordering a plain list throws. */
  readonly strictLists: boolean;
  readonly identity: string;
  readonly link: Pick<Connection, "state" | "messageBytesMax" | "privileged" | "hasToken">;
  /** The receiver of each channel's messages. Replicas add and remove themselves. */
  readonly channels: Map<number, { received(message: Message): void }>;
  /** The objects that have a `delete` in progress. */
  readonly leaving: Set<string>;
  readonly rejected: RejectedEdits;
  readonly unheard: UnheardRejections;
  readonly files: Files;
  readonly hub: RightsQueries;
  /** Null unless the program passed the `trace` option. */
  readonly trace: ((step: Omit<Trace, "at">) => void) | null;
  /** Whether a request to change the object's rules or owner is waiting for its answer. */
  changesRights(url: string): boolean;
  /** Notes that the object's unsent work may have changed, and perhaps its content. */
  touch(url: string, change?: CopyChange): void;
  /** The listeners of `touch`. */
  readonly onTouch: Wire["touch"][];
  /** Emits the syncer's event for a rejection. Returns whether that has a listener, or the object's own (`isHeard`). */
  reportRejection(event: SyncerRejection, isHeard: boolean): boolean;
  send(message: Message): boolean;
  edit(url: string, ops: EditOp[]): Promise<ConditionalEditResult>;
}

/** Reports a step of a change to the `trace` option. `by` is the author, if that is another client. */
export type Tracer = (from: Trace["from"], to: Trace["to"], message: string, by?: string) => void;

export function tracerFor(wire: Wire, url: string): Tracer {
  return (from, to, message, by = wire.identity) => wire.trace?.({ from, to, message, url, by });
}
