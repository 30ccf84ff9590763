// The cost of an object whose one field is overwritten again and again, measured on real processes.
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { Agent, type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Peer } from "../lib/peer.js";

export interface Cost {
  /** The bytes that a new member receives until it has the object. */
  download: number;
  /** The resident bytes of the writer and of the owner that is online. */
  memory: number[];
}

/** Returns the cost after each of the ascending `frames`. The founder is off, so a co-owner prunes. */
export async function measureLongLife(syncline: string, frames: number[]): Promise<Cost[]> {
  const folder = mkdtempSync(join(tmpdir(), "syncline-"));
  const peers: Peer[] = [];
  const start = async (): Promise<Peer> => {
    const peer = await Peer.start(syncline, join(folder, `${peers.length}`));
    peers.push(peer);
    return peer;
  };
  const agent = new Agent({ keepAlive: true });
  try {
    const [founder, owner, robot] = [await start(), await start(), await start()];
    const url = founder.run("create", "peer://self/pose");
    owner.run("join", founder.run("invite", url, "--ticket", "--role", "owner"));
    await founder.stop();
    robot.run("join", owner.run("invite", url, "--ticket", "--role", "writer"));
    const field = `http://${robot.endpoint}/api/v1/objects/${encodeURIComponent(url)}/data/x?identity=${robot.status().identity}`;

    const costs: Cost[] = [];
    let frame = 0;
    for (const last of frames) {
      while (frame < last) {
        const [response] = (await once(request(field, { method: "PUT", agent }).end(`${++frame}`), "response")) as [IncomingMessage];
        if (response.resume().statusCode !== 204) throw new Error(`frame ${frame} failed with ${response.statusCode}`);
      }
      robot.run("peers", "--wait", url);
      const memory = [robot.residentBytes(), owner.residentBytes()];
      const newcomer = await start();
      newcomer.run("join", owner.run("invite", url, "--ticket"));
      if (newcomer.run("get", url, "/x") !== `${last}`) throw new Error("a new member has another value");
      costs.push({ download: newcomer.status().connections.reduce((sum, one) => sum + one.bytes_received, 0), memory });
      await newcomer.stop();
    }
    return costs;
  } finally {
    agent.destroy();
    await Promise.all(peers.map((peer) => peer.stop()));
    rmSync(folder, { recursive: true });
  }
}
