// What must become of the work that a device has accepted.

/** A URL. Each object that it has had is a "life". */
export class Card {
  /** The latest life. */
  life = null;
  /** The life that the device has for certain, or null. */
  known = null;
  #lives = [];

  constructor(url) {
    this.url = url;
  }

  begin() {
    const title = `card ${this.url.split("/").at(-1)}.${this.#lives.length}`;
    // `unsent` has the entries that cannot have reached the hub.
    this.#lives.push((this.life = { title, hasEnded: false, mayBeDeleted: false, unsent: new Set() }));
    return this.life;
  }

  /** The device is online. */
  mayHaveSynced() {
    if (!this.life.hasEnded) this.life.unsent.clear();
    if (this.known?.hasEnded) this.known = null;
  }
}

export const contentOf = ({ token, times }) => token.repeat(times);

/** `content` and `uploaded` are what the hub has at the entry's URL. Returns nothing if all is well. */
export function faultOf(entry, { content, uploaded, rejected }) {
  const { kind, life, token } = entry;
  const isAlive = content?.title === life.title;
  if (kind === "creation") return !isAlive && !life.hasEnded && !life.mayBeDeleted && "lost";
  if (kind === "deletion") return isAlive && !rejected.some((edit) => edit.kind === "deletion") && "removal lost";
  if (!isAlive && (uploaded !== null || content?.[token])) return "in a newer object";
  // The user's own deletion gives up earlier work, unless the hub refuses it.
  if (!isAlive && (entry.isGivenUp || life.mayBeDeleted || !life.unsent.has(entry))) return undefined;
  if (kind === "edit") return isAlive && !content[token] && !rejected.some(({ changes }) => changes.includes(`"${token}"`)) && "lost";
  if (entry.isCancelled) return undefined;
  const report = rejected.find(({ file }) => file?.file === entry.file.file);
  return (uploaded ?? report?.content) !== contentOf(entry) && "lost file";
}
