// The two versions of an upgrade test. Each has its command and its JavaScript client.
import { join, resolve } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { command } from "../e2e/support/support.mjs";

const release = process.argv[3];
if (!release) {
  console.error(`usage: node ${process.argv[1]} PATH-OF-SYNCLINE build/releases/COMMIT`);
  process.exit(2);
}

const version = (name, executable, Client) => ({
  name,
  executable,
  connect: (hub, identity) => new Client({ url: hub.url, identity, WebSocket }),
});

export const OLD = version("old", resolve(release, "syncline"), (await import(pathToFileURL(join(release, "client/index.js")))).Syncer);
export const NEW = version("new", command, Syncer);
