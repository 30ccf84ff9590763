// A hub with tokens and default settings, and the programs of its users. They end with their test.
import assert from "node:assert/strict";
import { join } from "node:path";
import { objectPath } from "../../e2e/support/rest_client.mjs";
import { run, startHub, temporaryDirectory } from "../../e2e/support/support.mjs";
import { becomes } from "../../support/until.mjs";
import { Cable } from "../data/cable.mjs";
import { Program } from "../data/program.mjs";
import { token, writeKey } from "./hub.mjs";
import { User } from "./user.mjs";

export const ROOM = "plan";
export const URL = `yjs://local/${ROOM}`;
export const PATH = objectPath(URL);

/** Ann's program, whose network can be cut. */
class Device {
  cable = new Cable();

  constructor(language, isStored) {
    this.program = new Program("Ann", language);
    this.data = isStored ? join(temporaryDirectory(), "ann.db") : undefined;
  }

  /** C's token callback needs an identity. */
  start(options) {
    const identity = this.program.language === "c" && options.token ? "hyperty://example.org/ann" : undefined;
    return this.program.start({ hub: `ws://127.0.0.1:${this.cable.port}`, data: this.data, identity, ...options });
  }

  call(op, fields) {
    return this.program.call(op, { url: URL, ...fields });
  }

  async goOffline() {
    this.cable.refuse();
    await becomes(() => this.call("connected"), false);
  }
}

export class Site {
  constructor(t, more = ["--auth", writeKey()]) {
    this.t = t;
    this.more = ["--threads", "1", ...more];
  }

  async start() {
    const isFirst = !this.hub;
    this.hub = await startHub({ more: this.more, data: this.hub?.data, port: this.hub?.port });
    if (isFirst) this.t.after(() => this.hub.stop());
    return this;
  }

  /** Sends a REST request of the user `name`. */
  http(name, ...request) {
    return new User(this.hub, token(name, name === "root" ? "admin" : "writer")).http(...request);
  }

  /** Resolves to the status of a user's attempt to read the object. */
  statusFor(name) {
    return this.http(name, "GET", `${PATH}/data`).then(() => 200, ({ code }) => code);
  }

  command(name, ...words) {
    return run(words, { ...this.hub.env, SYNCLINE_TOKEN: token(name, name === "root" ? "admin" : "writer") });
  }

  async device(language, { isStored = false, isOffline = false, ...options } = {}) {
    const device = new Device(language, isStored);
    device.cable.target = this.hub.port;
    await device.cable.listen();
    if (isOffline) device.cable.refuse();
    this.t.after(() => (device.program.close(), device.cable.close()));
    await device.start({ token: token("ann"), ...options });
    return device;
  }

  async backUp() {
    const file = join(temporaryDirectory(), "backup.db");
    await this.http("ann", "POST", "/api/v1/objects", { url: `older-${Date.now()}` });
    assert.equal((await run(["backup", file, "--data", this.hub.data])).status, 0);
    return file;
  }

  /** Resolves to what the command has printed to standard error. */
  async restore(file) {
    await this.hub.stop();
    const { status, stderr } = await run(["restore", file, "--data", this.hub.data]);
    assert.equal(status, 0, stderr);
    await this.start();
    return stderr;
  }
}
