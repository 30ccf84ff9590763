// One machine: a `syncline peer` process, and a JavaScript client that writes through it.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Counter, liveText, SharedSet, Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { run, startHub, temporaryDirectory } from "../../e2e/support/support.mjs";
import { IDIOMS } from "../idioms/javascript.mjs";
import { Gate } from "./gate.mjs";

/** Among peers, only these ways to create a container merge. */
const FIRST_USES = {
  vote: { Counter: ({ parent, key, amount }) => new Counter(parent, key).add(amount) },
  join: { SharedSet: ({ parent, key, name }) => new SharedSet(parent, key).add(name) },
  "create text": {
    liveText({ parent, key, next }) {
      parent[key] = liveText();
      parent[key] = next;
    },
  },
};

export class Peer {
  idioms = { ...IDIOMS, ...FIRST_USES };
  /** Tells edit.mjs that this writer has a copy of its own. */
  link = true;
  /** Peers reach each other while they are on the same network. */
  network = 0;
  /** The options of `syncline peer`. */
  options = [];
  log = "";
  #folder = temporaryDirectory();
  data = join(this.#folder, "data");
  #secret;
  #process = null;
  #gate = null;

  constructor(name) {
    this.name = name;
    // The key comes first, because the peers need each other's addresses when they start.
    const { d, x } = generateKeyPairSync("ed25519").privateKey.export({ format: "jwk" });
    const [seed, key] = [d, x].map((part) => Buffer.from(part, "base64url"));
    this.key = key.toString("base64");
    this.#secret = JSON.stringify({ private: `${Buffer.concat([seed, key]).toString("base64")}.ed25519` });
    this.loseStore();
  }

  get isRunning() {
    return this.#process !== null;
  }

  async start() {
    if (this.isRunning) return;
    this.#process = await startHub({ mode: "peer", data: this.data, port: 0, more: ["--gossip", "127.0.0.1:0", ...this.options] });
    [, this.identity] = /identity (hyperty:\S+)/.exec(this.#process.stderr);
    this.gossipPort = Number(/gossip on net:\S+:(\d+)~/.exec(this.#process.stderr)[1]);
    this.#gate ??= await new Gate(() => this.#process?.port).listen();
    this.syncer?.reconnect();
    this.syncer ??= clientAt(`ws://127.0.0.1:${this.#gate.port}`);
  }

  /** Kills the process. A client that stays open resends what the peer turns out to lack. */
  async stop({ keepsClient = false } = {}) {
    if (!keepsClient) {
      // The ledger knows which edits are unacknowledged.
      await this.syncer?.close().catch(() => {});
      this.syncer = this.object = null;
    }
    const running = this.#process;
    if (!running) return;
    this.#process = this.gossipPort = null;
    const { signal } = await running.stop("SIGKILL");
    this.log += running.stderr;
    assert.equal(signal, "SIGKILL", `${this.name} ended by itself: ${running.stderr.slice(-1000)}`);
  }

  async close() {
    try {
      await this.stop();
    } finally {
      this.#gate?.close();
      rmSync(this.#folder, { recursive: true });
    }
  }

  /** Leaves only the key in the data directory. */
  loseStore() {
    rmSync(this.data, { recursive: true, force: true });
    mkdirSync(this.data);
    writeFileSync(join(this.data, "secret"), this.#secret, { mode: 0o400 });
  }

  /** Runs `syncline backup` or `syncline restore`. */
  async useBackup(command) {
    const file = join(this.#folder, "backup.db");
    if (command === "backup") rmSync(file, { force: true });
    const { status, stderr } = await run([command, file, "--data", this.data]);
    assert.equal(status, 0, stderr);
  }

  command(method, parameters) {
    return this.syncer.execute("peer://local/commands", method, parameters);
  }

  /**
   * Waits until the client is connected, if the peer runs. File calls need that, since they fail between two attempts.
   * An attempt of a client that has stayed open can fail just after `start`.
   */
  async connected() {
    if (this.isRunning) await this.command("status");
  }

  /** The object's line in `syncline peers --json`. */
  async status(url) {
    return (await this.command("status")).objects.find((object) => object.url === url) ?? { role: "none" };
  }

  /** Subscribes, unless the client has a live copy. Returns whether it has one then. */
  async follow(url) {
    if (this.object && !this.object.ended) return true;
    this.object = null;
    if (!["owner", "writer", "reader"].includes((await this.status(url)).role)) return false;
    this.object = (await unlessRefused(this.syncer.subscribe(url))) ?? null;
    // A kick can arrive together with the answer.
    return this.object !== null && !this.object.ended;
  }

  /** The client's copy, or null while the peer has none of the content. */
  read() {
    const copy = this.object?.toJSON();
    return copy && Object.keys(copy).length > 0 ? copy : null;
  }

  write(idiom, edit) {
    const board = this.object.value;
    const parent = edit.path.slice(0, -1).reduce((view, step) => view[step], board);
    const key = edit.path.at(-1);
    idiom({ ...edit, object: this.object, board, parent, key, view: parent[key] });
  }
}

/** Resolves to undefined if the peer lacks the right or the object. Roles change at any moment. */
export function unlessRefused(request) {
  return request.catch((error) => {
    if (![403, 404].includes(error.code)) throw error;
  });
}

/** The ledger reads the rejected edits from their objects, so they must not fail a flush. */
export function clientAt(url) {
  const syncer = new Syncer({ url, identity: "hyperty://local/user", WebSocket, strictLists: false });
  syncer.on("rejected", () => {});
  return syncer;
}
