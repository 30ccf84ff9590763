// What a data object tells the application that follows it.
import type * as Y from "yjs";
import type { SynclineError } from "../base/error.js";
import type { Json } from "../protocol/codec.js";
import type { Change } from "../document/changes.js";
import type { RejectedEdit } from "./rejected.js";

/** The value of the event `rejected`: a local write that the hub has rejected. The object no longer has it. */
export interface Rejection {
  error: SynclineError;
  /** JSON pointers to what was refused, where the room names them. */
  paths: string[];
  /** What was undone, as it is kept in `object.rejected`. Null if the client cannot tell, or its writes cancel out. */
  edit: RejectedEdit | null;
  /** The document from now on. */
  doc: Y.Doc;
}

/** The value of a syncer's event `rejected`. */
export interface SyncerRejection extends Pick<Rejection, "error" | "edit"> {
  url: string;
}

export type DataObjectEvents = {
  /** Something changed, here or elsewhere. */
  changed: Change[];
  /** A local write was rejected. After `rebuilt`, where the document had to be replaced. Without a listener, it is logged as a warning. */
  rejected: Rejection;
  /** `doc`, `data` and `awareness` are new ones; those from before are dead. */
  rebuilt: Y.Doc;
  /** The number of local changes not acknowledged yet. */
  pending: number;
  /** Everything local is acknowledged, and the copy is up to date. */
  synced: null;
  /** Owner, access rules, roles, schema or the own right to write changed. */
  access: null;
  /** Somebody told everybody else who is here. */
  event: { name: string; value: Json; by: string };
  /** The hub has lost the object, and this copy waits for its owner to create it again. Null when it has returned. */
  waiting: SynclineError | null;
  /** The object was deleted; `ended` follows. */
  deleted: SynclineError;
  /** The copy follows no longer: deleted, unsubscribed, or the right to read withdrawn. */
  ended: SynclineError;
};
