// A webhook receiver on loopback that verifies each request with the Standard Webhooks library.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { Webhook } from "standardwebhooks";
import { until } from "../../support/until.mjs";
import { temporaryDirectory } from "./support.mjs";

export const newSecret = () => `whsec_${randomBytes(32).toString("base64")}`;

/** Writes a hub's configuration, and returns the file's path. */
export function writeConfig(content, path = join(temporaryDirectory(), "hub.json")) {
  writeFileSync(path, JSON.stringify(content), { mode: 0o600 });
  return path;
}

/**
 * Starts a receiver that ends with the test `t`. `config` is its entry for "webhooks". It answers
 * with `status` and `headers`, or never if that is 0. `attempts` has all requests with a valid signature, and
 * `events` the accepted ones, each as its payload with an `id`.
 */
export async function startReceiver(t) {
  const receiver = { secret: newSecret(), status: 204, attempts: [], events: [], forged: 0 };
  const server = createServer(async (request, response) => {
    let event;
    try {
      const payload = new Webhook(receiver.secret).verify(await text(request), request.headers);
      event = { id: request.headers["webhook-id"], ...payload };
    } catch {
      receiver.forged++;
      return void response.writeHead(401).end();
    }
    receiver.attempts.push(event);
    if (receiver.status === 204) receiver.events.push(event);
    if (receiver.status !== 0) response.writeHead(receiver.status, receiver.headers).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  receiver.config = { url: `http://127.0.0.1:${server.address().port}/hook`, secret: receiver.secret, objects: "**" };
  /** The types of the accepted events of one object, without repetitions of an id. */
  receiver.types = (url) => [
    ...new Map(receiver.events.filter(({ data }) => data.url === url).map(({ id, type }) => [id, type])).values(),
  ];
  /** Resolves to the first accepted event of this type for the object. */
  receiver.next = async (type, url, ms) => {
    const find = () => receiver.events.find((event) => event.type === type && event.data.url === url);
    await until(find, `${type} of ${url}`, ms);
    return find();
  };
  return receiver;
}
