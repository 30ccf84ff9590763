// neighbor.ts HUB TENANT syncers|REST BYTES_PER_SECOND: eight users write 10 kB at a time, each to its own object.
//
// It answers a line on its input once a flood has used up the tenant's initial allowance. It runs until it is killed.
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { Agent, request } from "node:http";
import type { IncomingMessage } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { Syncer } from "@syncline/client";
import type { SyncerOptions } from "@syncline/client";
import { WebSocket } from "ws";

const [url, tenant, route, rate] = process.argv.slice(2);
const USERS = 8;
const text = randomBytes(7500).toString("base64");
/** A flooding syncer does not wait for each acknowledgement. */
const UNACKNOWLEDGED_MAX = 200;
const agent = new Agent({ keepAlive: true });

async function writeAs(user: number): Promise<void> {
  const [identity, room] = [`hyperty://bench/user${user}`, `${tenant}/board${user}`];
  const board = await new Syncer({ url, identity, WebSocket: WebSocket as unknown as SyncerOptions["WebSocket"] }).create(room, {});
  const address = `${url.replace("ws", "http")}/api/v1/objects/${encodeURIComponent(room)}/data/text?identity=${identity}`;
  const [start, pauseMs] = [performance.now(), (1000 * USERS * text.length) / Number(rate)];
  for (let n = 1; ; n++) {
    if (route === "REST") {
      const [response] = (await once(request(address, { method: "PUT", agent }).end(`"${n}${text}"`), "response")) as [IncomingMessage];
      await once(response.resume(), "end");
    } else {
      board.data.set("text", `${n}${text}`);
      if (n % UNACKNOWLEDGED_MAX === 0) await board.flush();
    }
    await sleep(Math.max(0, start + (n + user / USERS) * pauseMs - performance.now()));
  }
}

for (let user = 0; user < USERS; user++) void writeAs(user);
await once(process.stdin, "data");
await sleep(1500);
console.log(0);
