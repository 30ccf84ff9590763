// An operator's jobs on two hubs, through the one that does not own the object.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import test from "node:test";
import { digest } from "./files_support.mjs";
import { NatsServer, ready, startMember } from "./nats.mjs";
import { interrupt } from "./operators/maintain.mjs";
import { Site, tokenOf } from "./operators/site.mjs";
import { testOperators } from "./operators/suite.mjs";

const nats = await new NatsServer().start();
test.after(() => nats.kill());

class Cluster extends Site {
  name = randomUUID().slice(0, 8);
  storage = ["--cluster", nats.url, "--cluster-name", this.name];

  async start() {
    const more = ["--cluster-name", this.name, ...this.options];
    for (const n of [0, 1]) this.hubs[n] = await startMember(nats.url, { port: this.portOf(n), more });
    await ready(...this.hubs);
  }

  damage(url) {
    return this.purge(url, { keep: 1 });
  }

  async purge(url, options) {
    const hash = digest(url).slice(0, 32);
    const log = `log${Number.parseInt(hash.slice(0, 2), 16) % 8}`;
    const { purged } = await nats.request(`$JS.API.STREAM.PURGE.syncline_${this.name}_${log}`, { filter: `syncline.${this.name}.${log}.${hash}`, ...options });
    assert.ok(purged > 0);
  }
}

testOperators(Cluster);

test("a restore stores a part again that another hub has erased", async (t) => {
  const site = await Cluster.open(t);
  await site.create("board");
  const { file } = await site.ann("POST", "board/files", Buffer.from("photo"));
  const command = ["restore", await site.backUp("--only", "board"), "--only", "board"];
  await site.ann("DELETE", "board");
  let part;
  await interrupt(site.hub, tokenOf("operator"), command, ({ arguments: { key } }) => {
    if (part) return true;
    if (key?.startsWith("~files/part/")) part = key;
    return false;
  });
  await site.purge(part);
  await site.ok(...command);
  assert.equal(String(await site.ann("GET", `board/files/${file}`)), "photo");
});
