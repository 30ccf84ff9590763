// What the parts of a DataObject use of it.
import type { Emitter } from "../base/emitter.js";
import type { SynclineError } from "../base/error.js";
import type { DataObjectEvents } from "../rejected/events.js";
import type { Replica } from "../replica/replica.js";

/** @shortKeys */
export interface Copy extends Pick<Emitter<DataObjectEvents>, "once"> {
  readonly url: string;
  readonly replica: Replica;
  readonly channel: number;
  readonly epoch: number;
  readonly durable: boolean;
  readonly pending: number;
  readonly ended: SynclineError | null;
  readonly waiting: SynclineError | null;
  flushEdits(): Promise<void>;
  end(error: SynclineError): void;
}
