// An operator restores the object into the running hub, and erases its history and identities.
import { isDeepStrictEqual } from "node:util";
import { effectsOf } from "./effects.mjs";
import { Fault } from "./model.mjs";

export class Restores {
  /** The backup's content. */
  #saved;

  constructor({ hub, ledger }) {
    Object.assign(this, { hub, ledger });
    ledger.hasRestores = true;
  }

  async backUp() {
    this.#saved = await this.#content();
    await this.hub.backUpObject();
  }

  /** With `killAfterMs`, a first attempt is interrupted. */
  async restore(killAfterMs) {
    const { hub, ledger } = this;
    const before = await this.#content();
    if (killAfterMs) {
      await hub.interruptRestore(killAfterMs);
      await this.#expect("wrong restore", before, this.#saved);
    }
    await hub.restoreObject();
    await this.#expect("wrong restore", this.#saved);
    for (const edit of ledger.edits) edit.mayBeRejected ||= edit.delivered === Infinity;
    ledger.synced("operator");
    // A container that the restore removes excuses no silent loss.
    const edit = ledger.record("operator", { ...effectsOf(before, this.#saved), destroyed: [] });
    Object.assign(edit, { isByOwner: true, mayBeRejected: false });
    ledger.synced("operator");
    ledger.restoredAt = ++ledger.time;
  }

  eraseIdentity(name) {
    this.ledger.erased.add(name);
    for (const edit of this.ledger.editsOf(name)) edit.mayBeRejected ||= edit.delivered === Infinity;
    return this.erase("/erase-identity", { identity: `hyperty://example.org/${name}` });
  }

  async erase(route, body) {
    const before = await this.#content();
    await this.hub.ok("POST", route, { body });
    await this.#expect("wrong erasure", before);
  }

  async #content() {
    return (await this.hub.stored()).toJSON();
  }

  async #expect(kind, ...allowed) {
    const content = await this.#content();
    if (!allowed.some((one) => isDeepStrictEqual(one, content))) throw new Fault(kind, `the hub has ${JSON.stringify(content)}, not ${JSON.stringify(allowed.at(-1))}`);
  }
}
