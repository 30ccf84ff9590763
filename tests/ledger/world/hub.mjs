// The real hub, and requests to the object of the current run.
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { rmSync, writeFileSync } from "node:fs";
import { Agent, request } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as Y from "yjs";
import { run, Running, startHub, temporaryDirectory } from "../../e2e/support/support.mjs";
import { withoutSecrets } from "../secrets.mjs";

const OWNER = "hyperty://owners.example.org/olga";
const SECRET = "the key that signs the tokens of the ledger";

export class Hub {
  #agent = new Agent({ keepAlive: true });
  #folder = temporaryDirectory();
  #data = temporaryDirectory();
  #process;
  #rooms = 0;
  #content = null;
  /** Counts the calls of `touch`. While it stays the same, there is no need to ask the hub again. */
  epoch = 0;
  /** Set in a run with hidden paths. */
  secrets = null;
  /** The users whose next token does not cover the object. */
  withoutGrant = new Set();
  /** The `total_bytes` of the run's tenant. */
  tenantLimit = null;

  constructor({ hasTokens = false, hasTenants = false } = {}) {
    Object.assign(this, { hasTokens, hasTenants });
  }

  /** The headers with which a request shows its identity. */
  credentials(identity) {
    if (!this.hasTokens) return {};
    const object = this.withoutGrant.has(identity.split("/").at(-1)) ? "elsewhere/**" : "**";
    const claims = { sub: identity, exp: 2 ** 32, syncline: { grants: [{ object, role: "writer" }] } };
    const text = [{ alg: "HS256" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
    return { Authorization: `Bearer ${text}.${createHmac("sha256", SECRET).update(text).digest("base64url")}` };
  }

  get url() {
    return this.#process.url;
  }

  #writeConfig() {
    const config = join(this.#folder, "hub.json");
    const tenants = this.hasTenants ? { pattern: "*/**", limits: { total_bytes: this.tenantLimit } } : undefined;
    writeFileSync(config, JSON.stringify({ history: ["**"], groups: { writers: ["hyperty://example.org/*"] }, tenants }));
    return config;
  }

  /** Makes the hub count, and returns the usage of the run's tenant. */
  async tenant() {
    return JSON.parse((await this.ok("GET", "", { collection: "tenants", objects: "/acme" })).bytes);
  }

  async limitTenant(bytes) {
    this.tenantLimit = bytes;
    this.#writeConfig();
    this.#process.child.kill("SIGHUP");
    while ((await this.tenant()).limits.total_bytes !== bytes) await sleep(1);
    this.touch();
  }

  async start() {
    const config = this.#writeConfig();
    const key = join(this.#folder, "key.json");
    writeFileSync(key, JSON.stringify({ kty: "oct", k: Buffer.from(SECRET).toString("base64url") }), { mode: 0o600 });
    // With one thread, a reply leaves after the effects of everything that the hub read before.
    this.#process = await startHub({ data: this.#data, port: 0, more: ["--config", config, "--threads", "1", ...(this.hasTokens ? ["--auth", key] : [])] });
    return this;
  }

  /** Kills the hub. It must have stored what it has acknowledged. */
  async stop() {
    this.touch();
    this.#agent.destroy();
    await this.#process.stop("SIGKILL");
  }

  backUp() {
    return this.#command("backup");
  }

  async restore() {
    await this.stop();
    await this.#command("restore");
    await this.start();
  }

  backUpObject() {
    rmSync(join(this.#folder, "backup.db"), { force: true });
    return this.#command("backup", ["--data", this.#data, "--only", this.room]);
  }

  async restoreObject() {
    await this.#command("restore", this.#restoreOptions());
    this.touch();
  }

  /** Kills the hub and the command `ms` into a restore of the object, and starts the hub again. */
  async interruptRestore(ms) {
    const command = new Running(["restore", join(this.#folder, "backup.db"), ...this.#restoreOptions()]);
    await sleep(ms);
    await Promise.all([this.stop(), command.stop("SIGKILL")]);
    await this.start();
  }

  #restoreOptions() {
    return ["--hub", this.url, "--only", this.room, "--replace"];
  }

  async #command(name, options = ["--data", this.#data]) {
    const { status, stderr } = await run([name, join(this.#folder, "backup.db"), ...options]);
    assert.equal(status, 0, stderr);
  }

  /** Chooses the room of a new run. */
  async nextRoom() {
    if (this.tenantLimit !== null) await this.limitTenant(null);
    if (this.room) await this.request("DELETE", "");
    this.withoutGrant.clear();
    this.room = `${this.hasTenants ? "acme/" : ""}board-${++this.#rooms}`;
  }

  /** Creates the run's object from a Y.Doc. Its content is version 2. */
  async create(doc, { schema, rules, identity }) {
    await this.ok("POST", "", { objects: "", identity, body: { url: this.room, access: rules ? { version: 2, rules } : "open", schema } });
    await this.ok("POST", "/update", { body: Y.encodeStateAsUpdate(doc) });
  }

  /** Resolves to `{ status, etag, bytes }`. `body` is bytes or a JSON value. */
  request(method, route, { body, headers, identity = OWNER, collection = "objects", objects = `/${encodeURIComponent(this.room)}` } = {}) {
    if (method !== "GET") this.touch();
    const path = `/api/v1/${collection}${objects}${route}${route.includes("?") ? "&" : "?"}identity=${identity}`;
    return new Promise((resolve, reject) => {
      const options = { host: "127.0.0.1", port: this.#process.port, agent: this.#agent, method, path, headers: { ...headers, ...this.credentials(identity) } };
      request(options, (response) => {
        const chunks = [];
        response.on("data", (chunk) => chunks.push(chunk));
        response.on("end", () => {
          const bytes = Buffer.concat(chunks);
          if (identity !== OWNER) this.secrets?.inspect(bytes);
          resolve({ status: response.statusCode, etag: response.headers.etag, bytes });
        });
      })
        .on("error", (error) => reject(new Error(`${error.message}; the hub logged: ${this.#process.stderr.slice(-1000)}`)))
        .end(body instanceof Uint8Array ? body : JSON.stringify(body));
    });
  }

  /** As `request`, but throws an error with the status as its `code` unless the request succeeds. */
  async ok(method, route, options) {
    const response = await this.request(method, route, options);
    if (response.status < 300) return response;
    throw Object.assign(new Error(`${method} ${route}: ${response.status} ${response.bytes}`), { code: response.status, reason: /"reason":"(\w+)"/.exec(response.bytes)?.[1] });
  }

  async json(route) {
    return JSON.parse((await this.ok("GET", route)).bytes);
  }

  /** Notes that the hub may have changed, or may have sent something. */
  touch() {
    this.epoch++;
    this.#content = null;
  }

  /** Resolves to `{ etag, value }`, once the hub has stored and answered every update that it has read. */
  content() {
    return (this.#content ??= this.ok("GET", "/data").then(({ etag, bytes }) => ({ etag, value: withoutSecrets(bytes) })));
  }

  /** The content as a Y.Map, which shows the stored kinds. */
  async stored() {
    const doc = new Y.Doc();
    Y.applyUpdate(doc, (await this.ok("GET", "/update")).bytes);
    return doc.getMap("data");
  }
}
