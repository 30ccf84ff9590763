// The feature "roles": the owner makes editors viewers, and viewers editors.
import { isDeepStrictEqual } from "node:util";
import { Fault } from "./model.mjs";

export class Roles {
  #roles = new Map();
  /** By writer, the ledger's time at which its role "viewer" was last replaced. */
  #viewerUntil = new Map();

  constructor(run) {
    this.run = run;
  }

  async start() {
    await this.run.hub.ok("PUT", "/access", { body: "members" });
    for (const name of Object.keys(this.run.setup.writers)) await this.set({ name }, "editor");
  }

  set({ name }, role) {
    if (this.isViewer({ name })) this.#viewerUntil.set(name, this.run.ledger.time);
    this.#roles.set(name, role);
    return this.run.hub.ok("PUT", `/members/${encodeURIComponent(`hyperty://example.org/${name}`)}`, { body: { role } });
  }

  isViewer({ name }) {
    return this.#roles.get(name) === "viewer";
  }

  /** A client refuses to write until it learns of its promotion. */
  mayRefuse(writer) {
    return this.isViewer(writer) || this.run.ledger.basisOf(writer.name) <= this.#viewerUntil.get(writer.name);
  }

  /** As `Link.push`. Only the edits that a viewer sends may be rejected, and those that are queued behind them. */
  async push(writer, frames) {
    const { hub, ledger } = this.run;
    const queue = ledger.editsOf(writer.name).filter(({ delivered }) => delivered === Infinity);
    if (this.isViewer(writer) || queue.some(({ isByViewer }) => isByViewer)) {
      for (const edit of queue) Object.assign(edit, { isByViewer: true, mayBeRejected: true });
    }
    const before = this.isViewer(writer) && (await hub.content()).value;
    const sent = await writer.link.push(frames);
    if (before && !isDeepStrictEqual((await hub.content()).value, before)) throw new Fault("denied value stored", `the viewer ${writer.name} has changed the content`);
    return sent;
  }
}
