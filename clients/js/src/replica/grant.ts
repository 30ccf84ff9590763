// The wait of a copy whose object no grant covers any more. The hub may still have that object, so the copy
// keeps its content and its edits, and never creates the object again.
import { SynclineError } from "../base/error.js";
import type { Replica, ReplicaHost } from "./replica.js";

/** The `rule` of the hub's 404 for such an object. */
const GRANT = "grant";

export function lacksGrant({ code, rule }: SynclineError): boolean {
  return code === 404 && rule === GRANT;
}

export function noGrantError(url: string): SynclineError {
  return new SynclineError(404, "not_found", `no grant covers ${url} any more`, GRANT);
}

export class Grant {
  /** Null unless the hub's last answer was that the grant is lost. */
  error: SynclineError | null = null;

  constructor(
    private readonly copy: Pick<
      Replica,
      "attachment" | "channel" | "journal" | "lineage" | "ownerWait" | "rights"
    >,
    private readonly host: Pick<ReplicaHost, "emit">,
  ) {}

  /** Notes such an answer. */
  lose(error: SynclineError): void {
    const { channel, journal, lineage, ownerWait, rights } = this.copy;
    if (this.error) return;
    channel.cancelRetry();
    ownerWait.end();
    this.error = error;
    lineage.creation = null;
    rights.learn({ mayWrite: "none" });
    journal?.described(rights.metadata, lineage.incarnation);
    journal?.setLost(false);
    this.host.emit("access", null);
    this.host.emit("waiting", error);
  }

  /** Asks the hub again, if the grant is lost. Nothing does so on a timer. */
  retry(): void {
    if (this.error && !this.copy.channel.isOpen) void this.copy.attachment.attach(true);
  }

  /** Notes any other answer. */
  regain(): void {
    if (!this.error) return;
    this.error = null;
    this.host.emit("waiting", null);
  }
}
