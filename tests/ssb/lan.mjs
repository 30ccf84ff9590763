// LAN discovery between two network namespaces that are joined by a veth pair.
//
// The script starts itself again in a new namespace, so no datagram reaches a real interface.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import process from "node:process";
import { test } from "node:test";
import { until } from "../support/until.mjs";
import { startDriver } from "./driver.mjs";
import { pull, startStock } from "./stock.mjs";
import { enterOwnNamespace, namespaceOf } from "../e2e/support/network_namespace.mjs";

enterOwnNamespace();

/** Configures one end of the pair. ssb-lan sends nothing if the interface has an IPv6 address. */
function bringUp(pid, device, host) {
  const input = `link set lo up
    link set ${device} addrgenmode none
    address add ${host}/24 dev ${device}
    link set ${device} up`;
  execFileSync("nsenter", ["--target", `${pid}`, "--net", "ip", "-batch", "-"], { input });
}

test("Syncline peers and ssb-lan discover each other", async (t) => {
  const far = await startDriver({ wrapper: ["unshare", "--net"] });
  assert.notEqual(namespaceOf(far.pid), namespaceOf("self"));
  execFileSync("ip", ["link", "add", "near", "type", "veth", "peer", "name", "far", "netns", `${far.pid}`]);
  bringUp(process.pid, "near", "10.77.0.1");
  bringUp(far.pid, "far", "10.77.0.2");

  const near = await startDriver();
  const stranger = await startDriver({ network: Buffer.alloc(32, 1).toString("base64") });
  const stock = await startStock({ host: "10.77.0.1", lan: true });
  // The pair disappears with `far`, and the stock peer needs it to close its connection.
  for (const peer of [stock, near, stranger, far]) t.after(() => peer.stop());
  const discovered = [];
  pull(stock.ssb.lan.discoveredPeers(), pull.drain((it) => discovered.push(it)));
  stock.ssb.lan.start();
  const addresses = [];
  for (const driver of [stranger, near, far]) {
    addresses.push(await driver.run("listen", "0.0.0.0:0"));
    await driver.run("lan");
  }

  await until(async () => {
    const peers = await far.run("connections");
    return peers.includes(near.id) && peers.includes(stock.id);
  }, "connections across the pair");
  const address = addresses.at(-1).replace("0.0.0.0", "10.77.0.2");
  await until(() => discovered.some((it) => it.address === address && it.verified), "a verified announcement");
  assert.deepEqual(await stranger.run("connections"), []);
  assert.equal(stranger.log, "");
});
