// `syncline peer --lan` in two network namespaces that are joined by a veth pair.
//
// The script starts itself again in a new namespace, so no datagram reaches a real interface.
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import process from "node:process";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { reaches, startPeer } from "../support/peer_support.mjs";
import { enterOwnNamespace, namespaceOf } from "../support/network_namespace.mjs";

enterOwnNamespace();
const command = process.argv[2];

const enter = (pid) => ["nsenter", "--target", `${pid}`, "--net"];

function runIn(pid, words, input) {
  const [program, ...args] = [...enter(pid), ...words];
  return execFileSync(program, args, { input, encoding: "utf8" });
}

test("two peers find each other and share an object", async (t) => {
  // It holds the second namespace until its input ends.
  const far = spawn("unshare", ["--net", "cat"], { stdio: ["pipe", "ignore", "inherit"] });
  t.after(() => far.stdin.end());
  await until(() => namespaceOf(far.pid) !== namespaceOf("self"), "the second namespace");
  execFileSync("ip", ["link", "add", "near", "type", "veth", "peer", "name", "far", "netns", `${far.pid}`]);
  for (const [pid, device, host] of [[process.pid, "near", "10.77.0.1"], [far.pid, "far", "10.77.0.2"]])
    runIn(pid, ["ip", "-batch", "-"], `link set lo up\naddress add ${host}/24 dev ${device}\nlink set ${device} up`);

  const alice = await startPeer(t, { gossip: null, more: ["--lan"] });
  const bob = await startPeer(t, { gossip: null, more: ["--lan"], through: enter(far.pid) });
  const silent = await startPeer(t, { gossip: "0.0.0.0:0" });
  assert.match(bob.address, /^net:10\.77\.0\.2:/);
  const url = await alice.ok(["create", "peer://self/map"]);
  await alice.ok(["invite", url, bob.identity, "--role", "writer"]);
  runIn(far.pid, [command, "set", url, "/seen", "true", "--hub", bob.url]);
  await reaches(alice, url, "/seen", true);
  assert.deepEqual((await silent.json(["peers", "--json"])).connections, []);
});
