// Keeps the tests of LAN discovery off real interfaces.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { readlinkSync } from "node:fs";
import process from "node:process";

const SKIPPED = 77;

export const namespaceOf = (pid) => readlinkSync(`/proc/${pid}/ns/net`);

/** Restarts the script, with its one argument, in a new network namespace. Returns only in that process. */
export function enterOwnNamespace() {
  const [, script, argument, outerNamespace] = process.argv;
  process.env.PATH += ":/usr/sbin:/sbin";
  if (!outerNamespace) {
    const unshare = ["--user", "--map-root-user", "--net"];
    if (spawnSync("unshare", [...unshare, "ip", "link", "add", "type", "veth"]).status !== 0) {
      console.log("skipped: cannot create a network namespace with a veth pair on this machine");
      process.exit(SKIPPED);
    }
    const args = [...unshare, process.execPath, script, argument, namespaceOf("self")];
    process.exit(spawnSync("unshare", args, { stdio: "inherit" }).status ?? 1);
  }
  assert.notEqual(namespaceOf("self"), outerNamespace);
  assert.deepEqual(JSON.parse(execFileSync("ip", ["-json", "address"])).filter((it) => it.flags.includes("UP")), []);
}
