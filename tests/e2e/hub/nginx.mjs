// The hub behind Debian's nginx below a path prefix, configured as in the security guide.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { Readable } from "node:stream";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { setTimeout as pause } from "node:timers/promises";
import { HocuspocusProvider, HocuspocusProviderWebsocket } from "@hocuspocus/provider";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { freePort } from "../support/free_ports.mjs";
import { run, startHub, temporaryDirectory, when, within } from "../support/support.mjs";

const directory = temporaryDirectory();
const identity = "hyperty://example.org/alice";
const key = join(directory, "key.json");
writeFileSync(key, JSON.stringify({ kty: "oct", k: Buffer.alloc(32, 1).toString("base64url") }));
const issued = await run(["token", "--auth", key, "--identity", identity, "--grant", "**=owner"]);
assert.equal(issued.status, 0, issued.stderr);
const token = issued.stdout;
const hub = await startHub({ more: ["--auth", key] });

const host = `127.0.0.1:${await freePort()}`;
const temporaryPaths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
writeFileSync(
  join(directory, "nginx.conf"),
  `daemon off;
  master_process off;
  pid nginx.pid;
  events {}
  http {
    access_log off;
    ${temporaryPaths.map((name) => `${name}_temp_path ${name};`).join("\n")}
    map $request_uri $syncline_uri { ~^/collab(/.*)$ $1; }
    map $http_upgrade $syncline_connection { default upgrade; "" close; }
    server {
      listen ${host};
      location /collab/ {
        proxy_pass http://127.0.0.1:${hub.port}$syncline_uri;
        proxy_http_version 1.1;
        proxy_set_header Upgrade $http_upgrade;
        proxy_set_header Connection $syncline_connection;
        proxy_set_header Host $http_host;
        proxy_set_header X-Forwarded-Prefix /collab;
        proxy_read_timeout 120s;
        proxy_request_buffering off;
        proxy_buffering off;
        client_max_body_size 0;
        gzip off;
      }
      location /decoding/ { proxy_pass http://127.0.0.1:${hub.port}/; }
    }
  }`,
);
const nginx = spawn(fileURLToPath(new URL("../../../tools/nginx.sh", import.meta.url)), ["-p", directory, "-c", "nginx.conf", "-e", "stderr"], {
  stdio: ["ignore", "ignore", "inherit"],
});
process.on("exit", () => nginx.kill("SIGKILL"));
await once(nginx, "spawn");
test.after(async () => {
  nginx.kill();
  assert.equal((await hub.stop()).status, 0, hub.stderr);
});

async function listening() {
  while (!(await fetch(`http://${host}/collab/readyz`).catch(() => null))?.ok) {
    assert.equal(nginx.exitCode, null, "nginx exited");
    await pause(50);
  }
}
await within(listening(), "response from nginx");

const rest = (path, { headers, ...options } = {}) =>
  fetch(`http://${host}${path}`, { ...options, headers: { Authorization: `Bearer ${token}`, ...headers } });

async function create(url, data) {
  const response = await rest("/collab/api/v1/objects", { method: "POST", body: JSON.stringify({ url, data }) });
  assert.equal(response.status, 201);
  return response.headers.get("Location");
}

test("REST works at the Location that it returns", async () => {
  const location = await create("comm://example.org/a b/c", { n: 1 });
  assert.match(location, /^\/collab\/api\/v1\/objects\//);
  const read = await rest(`${location}/data`, { headers: { Origin: `http://${host}` } });
  assert.deepEqual(await read.json(), { n: 1 });
  const long = "x".repeat(2_000_000);
  const write = {
    method: "PUT",
    headers: { "If-Match": read.headers.get("ETag") },
    body: Readable.from([Buffer.from(JSON.stringify(long))]),
    duplex: "half",
  };
  assert.equal((await rest(`${location}/data/long`, write)).status, 204);
  assert.equal(await (await rest(`${location}/data/long`)).json(), long);
});

test("a proxy that decodes the path is named in the error", async () => {
  const response = await rest(`/decoding/api/v1/objects/${encodeURIComponent("comm://example.org/a")}/data`);
  assert.equal(response.status, 404);
  assert.match((await response.json()).error.message, /proxy decodes/);
});

test("the command and the JavaScript client accept the prefix in each form", async (t) => {
  const url = "comm://example.org/board";
  await create(url, { title: "Plan" });
  for (const path of ["/collab", "/collab/", "/collab/sync"]) {
    const { stdout, stderr } = await run(["get", url, "/title", "--hub", `ws://${host}${path}`], { SYNCLINE_TOKEN: token });
    assert.equal(stdout, '"Plan"', `${path}: ${stderr}`);
    const client = new Syncer({ identity, token, url: `ws://${host}${path}`, WebSocket });
    t.after(() => client.close());
    const board = await within(client.subscribe(url), path);
    assert.deepEqual(board.toJSON(), { title: "Plan" });
    const { file } = await board.upload(Buffer.from(path));
    const link = await (await rest(`/collab/api/v1/objects/${encodeURIComponent(url)}/link/${file}`)).json();
    for (const address of [await board.fileUrl(file), `http://${host}${link.url}`]) assert.equal(await (await fetch(address)).text(), path);
  }
});

test("both providers reach the same room, whatever its name", async (t) => {
  const name = "notebook:/dir//a b.ipynb";
  const [written, read] = [new Y.Doc(), new Y.Doc()];
  const options = { WebSocketPolyfill: WebSocket, disableBc: true, params: { token } };
  const writer = new WebsocketProvider(`ws://${host}/collab/y`, name, written, options);
  const websocketProvider = new HocuspocusProviderWebsocket({
    url: `ws://${host}/collab/hocuspocus`,
    WebSocketPolyfill: WebSocket,
  });
  const reader = new HocuspocusProvider({ websocketProvider, name, token, document: read });
  reader.attach?.();
  t.after(() => [writer, reader, websocketProvider, written, read].forEach((part) => part.destroy()));
  written.getText("t").insert(0, "hello");
  await when(() => read.getText("t").toString() === "hello", (check) => read.on("update", check), "text");
});
