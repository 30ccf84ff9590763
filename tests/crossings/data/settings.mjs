// Where the objects live: on a hub, in a hosting syncer, or on two peers. A setting lasts for one column.
import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { basename, join } from "node:path";
import { run, startHub, temporaryDirectory } from "../../e2e/support/support.mjs";
import { until } from "../../support/until.mjs";
import { Cable } from "./cable.mjs";
import { Program } from "./program.mjs";

const identityOf = (name) => `hyperty://example.org/${name.toLowerCase()}`;
const LOCKED = {
  version: 2,
  rules: [
    { effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "*" },
    { effect: "deny", actions: "write", who: identityOf("Ann"), path: "/cards" },
  ],
};

class OnHub {
  /** Whether Ann can still write notes after `lock`. */
  locksOnlyCards = true;
  cable = new Cable();
  #folder = temporaryDirectory();
  #backup = join(this.#folder, "backup.db");
  #tenant = `comm://example.org/${basename(this.#folder)}`;

  constructor(ann, bob, hub) {
    Object.assign(this, { ann, bob, hub });
  }

  async open() {
    await this.cable.listen();
    await this.start(this.bob);
    await this.start(this.ann);
  }

  /** Starts a program's syncer, with the data that it had before. */
  start(program) {
    this.cable.target = this.hub.port;
    return this.startClient(program);
  }

  async startClient(program, port = program === this.ann ? this.cable.port : this.cable.target) {
    await program.start({ hub: `ws://127.0.0.1:${port}`, identity: identityOf(program.name), data: this.dataOf(program) });
    if (port !== this.cable.port) await until(() => program.call("connected"), `${program.name}'s hub`);
  }

  dataOf(program) {
    return join(this.#folder, program.name);
  }

  /** Has Bob create an object that Ann may write. Returns its URL. */
  async create(name, initial) {
    const url = `${this.#tenant}/${name}`;
    await this.bob.call("create", { url, value: { initial, access: "open" } });
    await this.flush(this.bob, url);
    return url;
  }

  isConnected(program) {
    return program.call("connected");
  }

  async disconnect() {
    this.cable.unplug();
    await until(async () => !(await this.isConnected(this.ann)), "Ann to be offline");
  }

  async reconnect() {
    this.cable.plug();
    await this.connected(this.ann);
  }

  connected(program) {
    return until(() => this.isConnected(program), `${program.name} to be online`);
  }

  /** Waits until the program and its hub, host or local peer have each other's changes. */
  async flush(program, url) {
    await program.call("catch up", { url });
  }

  /** Waits until both users have each other's changes. */
  async sync(url) {
    for (const program of [this.bob, this.ann, this.bob]) await this.flush(program, url);
  }

  lock(url) {
    return this.bob.call("set access", { url, value: LOCKED });
  }

  unlock(url) {
    return this.bob.call("set access", { url, value: "open" });
  }

  /** Where Bob's objects are stored. */
  get data() {
    return this.hub.data;
  }

  backUp() {
    rmSync(this.#backup, { force: true });
    return this.#operate("backup", "--data", this.data);
  }

  restore() {
    return this.#operate("restore", "--replace", "--hub", `ws://127.0.0.1:${this.cable.target}`);
  }

  async #operate(name, ...options) {
    const { status, stderr } = await run([name, this.#backup, "--only", `${this.#tenant}/*`, ...options]);
    assert.equal(status, 0, stderr);
  }

  /** Returns "CODE REASON" for each rejected edit. */
  reports(program, url) {
    return program.call("reports", { url });
  }

  /** Only peers have lost edits. */
  losses() {
    return [];
  }

  resume(program, url) {
    return program.call("resume", { url });
  }

  async close() {
    await this.ann.stop();
    await this.bob.stop();
    this.cable.close();
  }
}

/** Bob's program hosts the objects. In JavaScript, a C++ program hosts them for both users. */
class OnHost extends OnHub {
  #host = null;

  get data() {
    return this.dataOf(this.#host ?? this.bob);
  }

  async start(program) {
    if (program === this.bob && !program.isOnlyClient) return this.#startHost(program);
    if (program === this.bob && !this.#host) await this.#startHost((this.#host = new Program("Host", "cpp")));
    return this.startClient(program);
  }

  async #startHost(program) {
    await program.start({ listen: "127.0.0.1:0", identity: identityOf(program.name), data: this.dataOf(program) });
    this.cable.target = Number(new URL(await program.call("address")).port);
  }

  async close() {
    await super.close();
    this.#host?.close();
  }
}

/** Each program is a peer, and Ann's dials Bob's. In JavaScript, each is the client of its own `syncline peer`. */
class OnPeers extends OnHub {
  locksOnlyCards = false;
  flushesLocally = true;
  #processes = new Map();
  #identities = new Map();
  #bobsAddress;
  #objects = 0;

  get data() {
    return this.#processes.get(this.bob)?.data ?? this.dataOf(this.bob);
  }

  async start(program) {
    const peer = program === this.bob ? { gossip: "127.0.0.1:0", connect: [] } : { connect: [this.#bobsAddress] };
    if (program.isOnlyClient) {
      const more = peer.gossip ? ["--gossip", peer.gossip] : ["--connect", ...peer.connect];
      if (!this.#processes.has(program)) this.#processes.set(program, await startHub({ mode: "peer", more }));
      await this.startClient(program, this.#processes.get(program).port);
    } else {
      await program.start({ peer, data: this.dataOf(program) });
    }
    const { identity, address } = await this.#command(program, "status");
    this.#identities.set(program, identity);
    if (program !== this.bob) return;
    const [, port, key] = /:(\d+)~(.*)/.exec(address);
    this.cable.target = Number(port);
    this.#bobsAddress = `net:127.0.0.1:${this.cable.port}~${key}`;
  }

  /** Every second object is the child of a household. */
  async create(name, initial) {
    let url = `${this.#identities.get(this.bob).replace("hyperty://peer/", "peer://")}/${name}`;
    if (++this.#objects % 2 === 1) url = `${(await this.#command(this.bob, "found", { path: name, household: true })).url}/child`;
    await this.bob.call("create", { url, value: { initial, access: "owner" } });
    await this.unlock(url);
    return url;
  }

  async isConnected(program) {
    return (await this.#command(program, "status")).connections.length > 0;
  }

  async sync(url) {
    for (const program of [this.bob, this.ann]) {
      await this.flush(program, url);
      await this.#deliver(program, url);
    }
    await super.sync(url);
  }

  /** Peers have no access rules, so Bob gets an error and makes Ann a reader instead. */
  async lock(url) {
    await assert.rejects(super.lock(url), { code: "400 unsupported" });
    await this.#setRole(url, "reader");
  }

  unlock(url) {
    return this.#setRole(url, "writer");
  }

  /** The peer itself keeps the edits that a change of role has undone. Only a syncer that is that peer lists them. */
  async reports(program, url) {
    const undone = this.#processes.has(program) ? await this.#command(program, "rejected", { url }) : [];
    return [...(await super.reports(program, url)), ...(undone.length > 0 ? ["403 undone"] : [])];
  }

  losses(program, url) {
    return this.#command(program, "lost", { url });
  }

  /** The log lines of the program's peer. */
  async peerLog(program, url) {
    return this.#processes.get(program)?.stderr.split("\n") ?? (await program.call("warnings", { url }));
  }

  async resume(program, url) {
    await super.resume(program, url);
    await this.#command(program, "rejected", { url, action: "resume" });
  }

  async close() {
    await super.close();
    for (const peer of this.#processes.values()) await peer.stop();
  }

  /** Waits until the other peer has stored the program's changes, or they are rejected. */
  async #deliver(program, url) {
    try {
      await this.#command(program, "wait", { url, timeout: 25 });
    } catch (error) {
      if (error.code !== "403 rejected") throw error;
    }
  }

  #setRole(url, role) {
    return this.#command(this.bob, "invite", { url: url.replace(/\/child$/, ""), identity: this.#identities.get(this.ann), role });
  }

  #command(program, method, parameters = {}) {
    return program.call("execute", { url: "peer://local/commands", value: [method, parameters] });
  }
}

export const SETTINGS = { hub: OnHub, host: OnHost, peers: OnPeers };
