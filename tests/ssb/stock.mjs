// Starts stock Scuttlebutt peers from npm inside the calling process.
import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import { freePort } from "../e2e/support/free_ports.mjs";

export const require = createRequire(import.meta.url);
export const pull = require("pull-stream");

/** The network key of the tests. Stock peers with it cannot reach the public network. */
export const NETWORK = Buffer.alloc(32, "syncline tests").toString("base64");

const directories = [];
process.on("exit", () => directories.forEach((it) => rmSync(it, { recursive: true, force: true })));

export function temporaryDirectory() {
  directories.push(mkdtempSync(join(tmpdir(), "syncline-ssb-")));
  return directories.at(-1);
}

/** Reads a pull-stream source to its end. */
export const collect = promisify((source, done) => pull(source, pull.collect(done)));

/** Stands in for ssb-friends and its scheduler: replicates the feeds that this peer follows. */
const friends = {
  name: "friends",
  manifest: {},
  init(ssb) {
    const following = new Set();
    ssb.post(({ value: { author, content } }) => {
      if (author !== ssb.id || content.type !== "contact" || !content.following) return;
      following.add(content.contact);
      ssb.ebt.request(content.contact, true);
    });
    return { isFollowing: ({ dest }, done) => done(null, following.has(dest)) };
  },
};

function plugins({ db, ebt, invites, lan }) {
  const db2 = ["ssb-db2", "ssb-db2/compat"];
  const names = [...(db === "ssb-db2" ? db2 : ["ssb-db"]), "ssb-blobs"];
  if (ebt) names.push("ssb-ebt");
  if (lan) names.push("ssb-lan");
  return [...names.map(require), ...(invites ? [friends, require("ssb-invite")] : [])];
}

/**
 * Starts a peer that replicates its own feed and those given to follow(). `db` is "ssb-db" or
 * "ssb-db2"; invites need "ssb-db". Use `lan` and `host` only inside a private network namespace.
 */
export async function startStock({
  db = "ssb-db",
  network = NETWORK,
  directory = temporaryDirectory(),
  host = "127.0.0.1",
  ebt = true,
  invites = false,
  lan = false,
} = {}) {
  const port = await freePort();
  const keys = require("ssb-keys").loadOrCreateSync(join(directory, "secret"));
  const stack = require("secret-stack")({ caps: { shs: network } });
  for (const plugin of plugins({ db, ebt, invites, lan })) stack.use(plugin);
  const scope = ["device", "local", "private", "public"];
  const ssb = stack({
    path: directory,
    keys,
    allowPrivate: true,
    // Without this member, idle connections are dropped after 5 s instead of 10 minutes.
    timers: {},
    lan: { legacy: false },
    connections: {
      incoming: { net: [{ host, port, scope, external: host, transform: "shs" }] },
      outgoing: { net: [{ transform: "shs" }] },
    },
  });
  if (ebt) {
    ssb.ebt.request(ssb.id, true);
    await promisify(ssb.ebt.clock)();
  }

  const disconnect = () => Object.values(ssb.peers).flat().forEach((rpc) => rpc.close(true));
  let stopped;
  return {
    ssb,
    id: ssb.id,
    directory,
    address: `net:${host}:${port}~shs:${keys.public.replace(".ed25519", "")}`,
    /** Resolves to a muxrpc client of the other peer. */
    connect: promisify(ssb.connect),
    follow: (feed) => ssb.ebt.request(feed, true),
    /** Resolves to {key, value}. */
    publish: promisify(ssb.publish),
    /** Resolves to the messages held of a feed, as {key, value}. */
    messages: async (id) =>
      (await collect(ssb.createHistoryStream({ id }))).map(({ key, value }) => ({ key, value })),
    addBlob: promisify((bytes, done) => pull(pull.once(bytes), ssb.blobs.add(done))),
    // blobs.has() would count as a want.
    hasBlob: async (id) => (await promisify(ssb.blobs.size)(id)) > 0,
    /** Fetches the blob from other peers if it is not here. */
    async getBlob(id) {
      await promisify(ssb.blobs.want)(id);
      return Buffer.concat(await collect(ssb.blobs.get(id)));
    },
    createInvite: (uses = 1) => promisify(ssb.invite.create)(uses),
    // ssb-db waits for its connections to end, and other peers may dial again in the meantime.
    async stop() {
      const timer = setInterval(disconnect, 20);
      await (stopped ??= promisify(ssb.close)(true)).finally(() => clearInterval(timer));
    },
  };
}
