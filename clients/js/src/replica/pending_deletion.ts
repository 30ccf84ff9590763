// The error that ends a copy whose deletion is stored. The copy stays in the storage, since the hub may refuse.
import { SynclineError } from "../base/error.js";

export class PendingDeletion extends SynclineError {
  constructor(url: string) {
    super(410, "gone", `${url} was deleted`);
  }
}
