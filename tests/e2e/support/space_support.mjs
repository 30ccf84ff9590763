// What the tests of full storage share between one hub and a cluster.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { request as httpRequest } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { PART } from "./files_support.mjs";

const addressOf = (hub, path) => `${hub.url.replace(/^ws/, "http")}/api/v1/objects${path}?identity=hyperty://example.org/alice`;

/** Resolves to the status, and the body as `bytes` and as `json`. */
export async function request(hub, method, path, body) {
  const response = await fetch(addressOf(hub, path), { method, body: Buffer.isBuffer(body) ? body : JSON.stringify(body) });
  const bytes = Buffer.from(await response.arrayBuffer());
  return { status: response.status, bytes, json: response.headers.get("Content-Type")?.includes("json") && JSON.parse(bytes) };
}

export async function succeeds(hub, method, path, body) {
  const response = await request(hub, method, path, body);
  if (response.status >= 300) assert.fail(`${method} ${path}: ${response.bytes}\n${hub.stderr.slice(-2000)}`);
  return response;
}

export const isReady = async (hub) => (await fetch(`${hub.url.replace(/^ws/, "http")}/readyz`, { method: "HEAD" })).ok;
export const noise = (characters) => randomBytes(characters).toString("base64").slice(0, characters);

/** Sends parts to "album" until the hub answers. It announces `bytes`, if given. */
async function uploadTooMuch(hub, bytes) {
  const upload = httpRequest(addressOf(hub, "/album/files"), { method: "POST", headers: bytes && { "Content-Length": bytes } });
  const part = Buffer.alloc(PART);
  // The pause lets this process read the answer.
  const send = () => setTimeout(() => upload.write(part), 5);
  upload.on("drain", send).on("error", () => {});
  send();
  const [response] = await once(upload, "response");
  upload.off("drain", send);
  const { error } = await json(response);
  upload.destroy();
  assert.match(`${response.statusCode} ${error?.reason} ${error?.message}`, /^500 storage .*storage is full/);
}

/** Starts `count` uploads at once. All must be rejected, while edits of "board" go on. */
export async function overfill(hub, { bytes, count }) {
  let isOver = false;
  const uploads = Promise.all(Array.from({ length: count }, () => uploadTooMuch(hub, bytes))).finally(() => (isOver = true));
  const edit = async () => {
    do {
      await succeeds(hub, "PUT", "/board/data/note", noise(100));
      assert.ok(await isReady(hub), hub.stderr);
      await sleep(20);
    } while (!isOver);
  };
  await Promise.all([edit(), uploads]);
}

/** Uploads `bytes`, which fit only once, right after each way of freeing their space. */
export async function reuseSpace(hub, other, bytes) {
  const video = Buffer.alloc(bytes);
  await succeeds(other, "POST", "", { url: "other" });
  await uploadTooMuch(hub);
  const { file } = (await succeeds(other, "POST", "/other/files", video)).json;
  await succeeds(other, "DELETE", `/other/files/${file}`);
  await succeeds(hub, "POST", "/album/files", video);
  await succeeds(hub, "DELETE", "/album");
  await succeeds(other, "POST", "/other/files", video);
}
