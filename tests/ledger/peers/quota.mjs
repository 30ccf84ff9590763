// A relay with a quota of 1 MiB. Ann fills it once, and it stays full until the run needs it.
import { PADDING } from "./events.mjs";

/** Three such files fit, and leave less room than PADDING needs. */
const FILE_BYTES = 312_000;

export class Quota {
  #run;
  /** The files that fill the relay. */
  #ballast = [];
  #deletesFiles;

  constructor(run) {
    this.#run = run;
    run.peer("relay").options.push("--quota", "1");
  }

  /** Makes the relay reject a file, and perhaps edits too. */
  async fill(chance) {
    const run = this.#run;
    run.script.push({ event: "fill the relay" });
    const ann = await run.bringOnline("ann", 0);
    for (let i = 0; i < 4; i++) this.#ballast.push(await run.files.upload(ann, FILE_BYTES));
    await run.until(async () => ((await hasWarning(ann)) ? null : "ann is not told that the relay is full"));
    this.#deletesFiles = chance.chance(0.5);
    if (chance.chance(0.5)) return;
    run.script.push({ event: "write more than the relay takes", by: ann.name });
    ann.object.doc.getMap("padding").set("text", PADDING);
    await ann.object.flush();
  }

  /** If the relay is full, deletes the files or restarts it with a larger quota. */
  async makeRoom() {
    const run = this.#run;
    const ballast = this.#ballast.splice(0);
    if (ballast.length === 0) return;
    // After a restore, Ann may not know the files.
    if (this.#deletesFiles && !ballast.some(({ upload }) => upload.isForgotten)) {
      const ann = await run.bringOnline("ann", 0);
      for (const file of ballast) await run.files.delete(ann, file);
      await run.until(async () => ((await ann.status(run.url)).unsent > 0 || (await hasWarning(ann)) ? "the relay stays full for ann" : null));
      return;
    }
    run.script.push({ event: "raise the quota" });
    const relay = run.peer("relay");
    await relay.stop();
    relay.options[relay.options.indexOf("--quota") + 1] = "64";
    await relay.start();
  }
}

async function hasWarning(peer) {
  return (await peer.command("status")).warnings.some(({ kind }) => kind === "relay_full");
}
