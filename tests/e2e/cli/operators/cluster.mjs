// A site of two hubs, on a NATS server that ends with the tests.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import test from "node:test";
import { digest } from "../../support/files_support.mjs";
import { NatsServer, ready, startMember } from "../../support/nats.mjs";
import { Site } from "./site.mjs";

const nats = await new NatsServer().start();
test.after(() => nats.kill());

export class Cluster extends Site {
  name = randomUUID().slice(0, 8);
  storage = ["--cluster", nats.url, "--cluster-name", this.name];

  async start() {
    for (const n of [0, 1]) await this.startHub(n);
    await ready(...this.hubs);
  }

  async startHub(n) {
    this.hubs[n] = await startMember(nats.url, { port: this.portOf(n), more: ["--cluster-name", this.name, ...this.options] });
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
