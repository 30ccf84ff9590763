// What the tests of files share.
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { seededChance } from "./chance.mjs";
import { objectPath } from "./rest_client.mjs";

export const PART = 256 * 1024;

export const digest = (bytes) => createHash("sha256").update(bytes).digest("hex");
export const digestOf = async (blobOrResponse) => digest(Buffer.from(await blobOrResponse.arrayBuffer()));

/** The path of an object's files, or of one of them, with the query that names the caller. */
export const filesPath = (url, name, file = "") => `${objectPath(url)}/files${file && `/${file}`}?identity=hyperty://example.org/${name}`;

/** Returns `send(method, file, options)`, which resolves to the Response. So does `send.list(after)`. */
export function filesOf(hub, url, name) {
  const address = (file) => hub.url.replace(/^ws/, "http") + filesPath(url, name, file);
  const send = (method, file, options) => fetch(address(file), { method, ...options });
  return Object.assign(send, { list: (after = "") => fetch(`${address()}&after=${after}`) });
}

/** Uploads files without a pause, by turns through each of `ways`, and remembers the acknowledged ones. */
export class Uploader {
  /** The digest of each file, by its ID. */
  stored = new Map();
  #isRunning = true;
  #loops;

  /** Each way takes bytes, and resolves to the file's reference. */
  constructor(ways) {
    const chance = seededChance();
    this.#loops = ways.map(async (upload) => {
      while (this.#isRunning) {
        const bytes = randomBytes(chance.below(4 * PART));
        await upload(bytes).then(({ file }) => this.stored.set(file, digest(bytes)), () => sleep(50));
      }
    });
  }

  async stop() {
    this.#isRunning = false;
    await Promise.all(this.#loops);
  }

  /** Checks that each acknowledged file is whole, and that each other listed one can be read. */
  async verify(send) {
    const listed = new Map();
    for (let after = ""; ; ) {
      const { files } = await (await send.list(after)).json();
      if (files.length === 0) break;
      for (const { file, size } of files) listed.set((after = file), size);
    }
    for (const file of this.stored.keys()) assert.ok(listed.has(file), `${file} was acknowledged, and is lost`);
    for (const [file, size] of listed) {
      const bytes = Buffer.from(await (await send("GET", file)).arrayBuffer());
      assert.equal(bytes.length, size);
      if (this.stored.has(file)) assert.equal(digest(bytes), this.stored.get(file));
    }
  }
}

export async function postFile(send, body, headers = {}) {
  const response = await send("POST", "", { body, headers, duplex: "half" });
  assert.equal(response.status, 201);
  return response.json();
}
