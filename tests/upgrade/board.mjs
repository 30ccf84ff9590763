// One object of the cluster, and a ledger of what the hubs have acknowledged for it.
import assert from "node:assert/strict";
import { seededChance } from "../e2e/support/chance.mjs";
import { filesOf, Uploader } from "../e2e/support/files_support.mjs";
import { objectPath } from "../e2e/support/rest_client.mjs";
import { answered } from "./writers.mjs";

const chance = seededChance();

/** The guests read only a part, so their subscriptions use the messages for partial copies. */
const ACCESS = {
  version: 2,
  rules: [
    { effect: "allow", actions: ["read", "subscribe", "presence", "write"], who: "*" },
    { effect: "allow", actions: ["administer", "delete"], who: "owner" },
    { effect: "deny", actions: ["read", "write"], who: "hyperty://example.org/guest*", path: "/secret" },
    { effect: "deny", actions: "write", who: "*", root: "forbidden" },
  ],
};

/** Sends a REST request as the owner of all objects. `path` may have a query. */
export function asOwner(hub, method, path, body) {
  const query = `${path.includes("?") ? "&" : "?"}identity=hyperty://example.org/owner`;
  return hub.fetch(path + query, { method, body: JSON.stringify(body) });
}

export class Board {
  /** Whether each entry that a writer has sent was acknowledged. */
  entries = new Map();
  /** The digest of each acknowledged file, by its ID. */
  files = new Map();
  deletedFiles = [];
  /** The data of each named version, by its name. */
  #named = new Map();

  constructor(url) {
    this.url = url;
  }

  create(hub) {
    const data = { log: [], latest: {}, secret: "hidden" };
    return answered(asOwner(hub, "POST", "/api/v1/objects", { url: this.url, data, access: ACCESS }), 201);
  }

  read(hub, route) {
    return answered(asOwner(hub, "GET", `${objectPath(this.url)}/${route}`), 200);
  }

  /** Deletes a random file. If the outcome is unknown, the file may stay. */
  async deleteFile(hub) {
    const file = chance.pick([...this.files.keys()]);
    this.files.delete(file);
    await answered(filesOf(hub, this.url, "owner")("DELETE", file), 204);
    this.deletedFiles.push(file);
  }

  acknowledged() {
    return [...this.entries.keys()].filter((entry) => this.entries.get(entry));
  }

  /** Checks that `hub` has each of the `required` entries, and no entry twice. Returns the object's data. */
  async verifyEntries(hub, required = this.acknowledged()) {
    const data = await this.read(hub, "data");
    const stored = [...data.log, ...(await this.read(hub, "data?root=typed:array"))];
    const distinct = new Set(stored);
    assert.equal(distinct.size, stored.length, `${this.url} has an entry twice`);
    assert.deepEqual(stored.filter((entry) => !this.entries.has(entry)), []);
    const lost = required.filter((entry) => !distinct.has(entry));
    assert.deepEqual(lost, [], `${this.url} has lost acknowledged entries`);
    assert.deepEqual(await this.read(hub, "data?root=forbidden:array"), []);
    return data;
  }

  async verifyFiles(hub) {
    const send = filesOf(hub, this.url, "owner");
    await Object.assign(new Uploader([]), { stored: this.files }).verify(send);
    for (const file of this.deletedFiles) await answered(send("GET", file), 404);
  }

  /** Names the newest version, which must have `data`. */
  async nameVersion(hub, data) {
    const { last } = await this.read(hub, "history?limit=1");
    const name = `version-${last}`;
    if (this.#named.has(name)) return;
    await answered(asOwner(hub, "PUT", `${objectPath(this.url)}/history/${last}`, { name }), 200);
    this.#named.set(name, data);
  }

  async verifyHistory(hub) {
    for (const [name, data] of this.#named)
      assert.deepEqual(await this.read(hub, `data?at=${name}`), data, `the version ${name} of ${this.url} has changed`);
  }
}
