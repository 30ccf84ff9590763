// The two versions of an upgrade test. Each has its command and its JavaScript client.
import assert from "node:assert/strict";
import { readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath, pathToFileURL } from "node:url";
import { WebSocket } from "ws";
import { asking, command } from "../e2e/support/support.mjs";

const release = process.argv[3];
if (!release) {
  console.error(`usage: node ${process.argv[1]} PATH-OF-SYNCLINE build/releases/COMMIT`);
  process.exit(2);
}

/** The options that the release's manual gives every program. An upgraded program still has them. */
export const CLIENT_OPTIONS = { edition: 1 };

async function version(name, executablePath, clientPath) {
  const [executable, client] = [executablePath, clientPath].map((path) => realpathSync(path));
  const { Syncer } = await import(pathToFileURL(client));
  return {
    name,
    executable,
    /** The path of the client's main module. */
    client,
    connect: (hub, identity, options) => new Syncer({ url: hub.url, identity, WebSocket, ...CLIENT_OPTIONS, ...options }),
    /** Starts a hub or peer with `start({ executable })`, and checks that it runs this version's command. */
    async launch(start) {
      const server = await start({ executable });
      assert.equal(server.child.spawnfile, executable);
      return server;
    },
  };
}

export const OLD = await version("old", join(release, "syncline"), join(release, "client/index.js"));
export const NEW = await version("new", command, fileURLToPath(import.meta.resolve("@syncline/client")));

for (const part of ["executable", "client"]) assert.notEqual(OLD[part], NEW[part], `the release needs its own ${part}`);
const { version: number } = JSON.parse(readFileSync(join(release, "client/package.json"), "utf8"));
assert.equal((await asking(OLD).ok(["--version"])).split(" ").at(-1), number, "the release's command and client differ in version");
console.log(`upgrading from ${number} in ${release}`);
