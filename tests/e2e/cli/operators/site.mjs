// A hub with tokens, histories and webhooks, as its users and its operator reach it.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { until } from "../../../support/until.mjs";
import { digest } from "../../support/files_support.mjs";
import { NoNetwork } from "../../support/js_support.mjs";
import { tokenIssuer } from "../../support/providers.mjs";
import { run, startHub, temporaryDirectory } from "../../support/support.mjs";
import { startReceiver, writeConfig } from "../../support/webhook_receiver.mjs";

// Most of the time would be spent in fsync.
if (existsSync("/dev/shm")) process.env.TMPDIR = "/dev/shm";

const issuer = tokenIssuer();
export const tokenOf = (name) => issuer.tokenOf(name, { operator: "admin", reader: "reader" }[name] ?? "writer");
export const identity = (name) => `hyperty://example.org/${name}`;
export const urlOf = (room) => `yjs://local/${room}`;
export const noise = (bytes) => randomBytes((bytes * 3) / 4).toString("base64");
export const jsonLines = (text) => text.split("\n").filter(Boolean).map((line) => JSON.parse(line));
/** An update of this size causes a fold, which archives the versions so far. */
export const FOLD_BYTES = 400_000;

export class Site {
  /** Objects are created on the first. All other requests go to the last. */
  hubs = [];
  data = temporaryDirectory();
  storage = ["--data", this.data];
  ann = this.user("ann");
  bob = this.user("bob");
  operator = this.user("operator");
  #clients = [];

  /** It ends with the test `t`. Rooms named "plain…" have no history, and only "hooked" has webhooks. `more` adds to the configuration. */
  static async open(t, more = {}) {
    const site = new this();
    site.receiver = await startReceiver(t);
    const config = { history: ["board*", "page*", "hooked"].map(urlOf), webhooks: [{ ...site.receiver.config, objects: "hooked", debounce_ms: 0 }] };
    site.config = { ...config, ...more };
    site.configFile = writeConfig(site.config);
    site.options = ["--auth", issuer.keyFile, "--config", site.configFile];
    t.after(async () => {
      for (const hub of site.hubs.filter(({ over }) => over)) t.diagnostic(`a hub has ended: ${hub.stderr.slice(-2000)}`);
      await Promise.all(site.#clients.map((client) => client.close()));
      await site.stop("SIGKILL");
    });
    await site.start();
    return site;
  }

  get hub() {
    return this.hubs.at(-1);
  }

  portOf(n) {
    return this.hubs[n] && new URL(this.hubs[n].url).port;
  }

  async start() {
    this.hubs = [await startHub({ data: this.data, port: this.portOf(0), more: ["--threads", "2", ...this.options] })];
  }

  stop(signal) {
    return Promise.all(this.hubs.map((hub) => hub.stop(signal)));
  }

  async restart(signal) {
    await this.stop(signal);
    await this.start();
  }

  /** Damages the object that contains `text`, while the site is stopped. */
  damage(_url, text) {
    const file = join(this.data, "syncline.db");
    writeFileSync(file, readFileSync(file, "latin1").replaceAll(text, "?".repeat(text.length)), "latin1");
  }

  /** Returns a function for REST requests. It resolves to JSON or bytes, or throws the error with its `code`. */
  user(name) {
    return async (method, path, body, hub = path === "" ? this.hubs[0] : this.hub) => {
      const address = `${hub.url.replace("ws", "http")}/api/v1/objects${/^\w/.test(path) ? "/" : ""}${path}`;
      const headers = { Authorization: `Bearer ${tokenOf(name)}` };
      const response = await fetch(address, { method, headers, body: body instanceof Uint8Array ? body : JSON.stringify(body) });
      const value = response.headers.get("Content-Type")?.includes("json") ? await response.json() : Buffer.from(await response.arrayBuffer());
      if (response.ok) return value;
      // Only the log has the cause of an internal error.
      const logs = response.status === 500 ? this.hubs.map(({ stderr }) => `\n${stderr.slice(-2000)}`).join("") : "";
      throw Object.assign(new Error(`${method} ${path}: ${response.status} ${value.error.message}${logs}`), { code: response.status, reason: value.error.reason });
    };
  }

  /** Returns a syncer that also has `setOnline(isOnline)`. */
  connect(name, { Client = Syncer, ...options } = {}) {
    let [hasNetwork, socket] = [true, null];
    const Socket = function (...all) {
      return hasNetwork ? (socket = new WebSocket(...all)) : new NoNetwork();
    };
    const client = new Client({ url: this.hub.url, token: tokenOf(name), WebSocket: Socket, ...options });
    client.setOnline = (isOnline) => {
      hasNetwork = isOnline;
      if (isOnline) client.reconnect();
      else socket.terminate();
      return until(() => (client.state === "connected") === isOnline, "the change of the network");
    };
    this.#clients.push(client);
    return client;
  }

  run(words, name = "operator") {
    return run(words, { ...this.hub.env, SYNCLINE_TOKEN: tokenOf(name) });
  }

  async ok(...words) {
    const { status, stdout, stderr } = await this.run(words);
    assert.equal(status, 0, `syncline ${words.join(" ")}: ${stdout}${stderr}`);
    return stdout;
  }

  async fails(words, status, why, name) {
    const result = await this.run(words, name);
    assert.equal(result.status, status, `syncline ${words.join(" ")}: ${result.stdout}${result.stderr}`);
    assert.match(result.stderr, why);
  }

  /** Returns the path of a new backup. */
  async backUp(...more) {
    const file = join(temporaryDirectory(), "backup.db");
    await this.ok("backup", file, ...this.storage, ...more);
    return file;
  }

  /** Returns those of `texts` that a new backup contains. */
  async stores(texts) {
    const bytes = readFileSync(await this.backUp());
    return texts.filter((text) => bytes.includes(text));
  }

  replace(backup, room = "board") {
    return this.ok("restore", backup, "--only", room, "--replace", "--rights");
  }

  create(url, data = {}, more = {}) {
    return this.ann("POST", "", { url, data, access: "open", ...more });
  }

  setRole(room, name, role) {
    return this.ann("PUT", `${room}/members/${encodeURIComponent(identity(name))}`, { role });
  }

  async addSubdocument(parent, guid) {
    const doc = new Y.Doc();
    doc.getMap("pages").set(guid, new Y.Doc({ guid }));
    await this.ann("POST", `${parent}/update`, Y.encodeStateAsUpdate(doc));
    await until(async () => (await this.ann("GET", `?glob=${urlOf(guid)}`)).objects.length === 1, "the subdocument");
    await this.ann("PUT", `${guid}/data/text`, "first");
  }

  /** Returns each version with a digest of its content. */
  async versionsOf(room) {
    const { versions } = await this.operator("GET", `${room}/history`);
    for (const each of versions) each.content = digestOfJson(await this.operator("GET", `${room}/data?at=${each.version}`));
    return versions;
  }

  /** Returns all that a restore brings back. */
  async stateOf(room) {
    const [about, data, { files }] = await Promise.all(["", "/data", "/files"].map((part) => this.operator("GET", room + part)));
    for (const each of files) each.content = digest(await this.operator("GET", `${room}/files/${each.file}`));
    const settings = ["owner", "access", "members", "kicked", "schema", "created_ms", "files", "file_bytes"].map((name) => about[name]);
    return { settings, content: digestOfJson(data), files, versions: await this.versionsOf(room) };
  }
}

/** A compaction may reorder the members. */
function digestOfJson(data) {
  return digest(JSON.stringify(data, (_, value) => (value?.constructor === Object ? Object.entries(value).sort() : value)));
}
