// Two connected peers that share one object.
import { join } from "node:path";
import { withFolder } from "../lib/hub_process.js";
import { Peer } from "../lib/peer.js";

export interface Pair {
  owner: Peer;
  writer: Peer;
  url: string;
}

/** Runs `body` with new peers. The owner makes the object with the command `making`. */
export function withPair<T>(syncline: string, making: "create" | "found", body: (pair: Pair) => Promise<T>): Promise<T> {
  return withFolder(async (folder) => {
    const [owner, writer] = await Promise.all(["owner", "writer"].map((name) => Peer.start(syncline, join(folder, name))));
    try {
      const url = making === "create" ? owner.run("create", "peer://self/album") : (JSON.parse(owner.run("found", "album", "--json")) as { url: string }).url;
      writer.run("join", owner.run("invite", url, "--ticket", "--role", "writer"));
      return await body({ owner, writer, url });
    } finally {
      await Promise.all([owner.stop(), writer.stop()]);
    }
  });
}
