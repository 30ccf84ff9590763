// The clients that write through one address of a cluster.
//
// `append(url, entry)` adds the entry to a list in the object, and `upload(url, bytes)` stores a file. Both resolve
// once the hub has acknowledged that. They reject with Unavailable if the outcome is unknown.
import assert from "node:assert/strict";
import { filesOf } from "../e2e/support/files_support.mjs";
import { appendUpdate, joinRoom } from "../e2e/support/frames.mjs";
import { RECOVERY } from "../e2e/support/nats.mjs";
import { objectPath, restClient } from "../e2e/support/rest_client.mjs";
import { within } from "../e2e/support/support.mjs";

export class Unavailable extends Error {}

/** Resolves to the response of a `fetch`, which must have `status`. */
export async function answered(request, status) {
  const [response, text] = await request
    .then(async (response) => [response, await response.text()])
    .catch((error) => Promise.reject(new Unavailable(error.message)));
  if ([503, 504].includes(response.status)) throw new Unavailable(text);
  assert.equal(response.status, status, `${response.url}: ${text}`);
  return text && JSON.parse(text);
}

export class RestWriter {
  constructor(hub, name) {
    Object.assign(this, { hub, name });
  }

  append(url, entry) {
    const ops = [
      { op: "add", pointer: "/log/-", value: entry },
      { op: "set", pointer: `/latest/${this.name}`, value: entry },
    ];
    return answered(restClient(this.hub, this.name).send("POST", `${objectPath(url)}/edit`, JSON.stringify({ ops })), 200);
  }

  upload(url, body) {
    return answered(filesOf(this.hub, url, this.name)("POST", "", { body }), 201);
  }
}

/** One syncer for the whole test. It keeps its copies and its live list while its hub is replaced. */
export class SyncerWriter {
  objects = new Map();

  constructor(hub, name, version) {
    Object.assign(this, { hub, name, syncer: version.connect(hub, `hyperty://example.org/${name}`) });
  }

  async open(urls, glob) {
    for (const url of urls) this.objects.set(url, await this.syncer.subscribe(url));
    this.list = await this.syncer.watchList(glob, { only: ["/latest"] });
  }

  /** The syncer resends the edit until a hub has it, so this outlasts an outage. */
  append(url, entry) {
    const object = this.objects.get(url);
    object.transact(() => {
      object.value.log.push(entry);
      object.value.latest[this.name] = entry;
    });
    return within(object.flush(), `acknowledgement of ${entry} in ${url}`, 2 * RECOVERY);
  }

  upload(url, bytes) {
    return this.objects.get(url).upload(bytes).catch((error) => {
      throw error.code === 503 ? new Unavailable(error.message) : error;
    });
  }
}

let lastClient = 0;

/** Sends a forbidden update after each entry, so the logs have rejected writes too. */
export class YjsWriter {
  constructor(hub, name) {
    Object.assign(this, { hub, name });
  }

  async append(url, entry) {
    let isStored = false;
    const onStatus = (stored) => {
      if (isStored || !stored) return connection.close();
      isStored = true;
      connection.update(appendUpdate(++lastClient, 0, "forbidden", entry));
    };
    const connection = await joinRoom(this.hub, url, { onStatus }).catch((error) => {
      throw /closed the connection/.test(error.message) ? new Unavailable(error.message) : error;
    });
    connection.update(appendUpdate(++lastClient, 0, "typed", entry));
    await within(connection.closed, `status of ${entry} in ${url}`, RECOVERY);
    if (!isStored) throw new Unavailable(`${entry} was not acknowledged`);
  }
}
