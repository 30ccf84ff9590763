// The files of a run. No edit, compaction, revert or restart may take one away.
import { randomBytes } from "node:crypto";
import { Fault } from "./model.mjs";

export class Files {
  /** The content of each acknowledged file, by its ID. */
  #stored = new Map();
  #inBackup = new Map();

  constructor(hub) {
    this.hub = hub;
  }

  async upload() {
    const body = randomBytes(300_000);
    this.#stored.set(JSON.parse((await this.hub.ok("POST", "/files", { body })).bytes).file, body);
  }

  backedUp() {
    this.#inBackup = new Map(this.#stored);
  }

  restored() {
    this.#stored = this.#inBackup;
  }

  async audit() {
    for (const [file, content] of this.#stored) {
      const { status, bytes } = await this.hub.request("GET", `/files/${file}`);
      if (!content.equals(bytes)) throw new Fault("lost file", `the hub answers ${status} with ${bytes.length} bytes for ${file}`);
    }
  }
}
