// Machines on a private network, as Linux network namespaces. Nothing here touches the host's
// network: the script first moves into a namespace of its own, and all of them end with it.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readlinkSync } from "node:fs";
import process from "node:process";

const UNSHARE = ["--user", "--map-root-user", "--net"];
/** Names the network namespace that the script was started in. */
const OUTER = "SYNCLINE_OUTER_NETWORK";
const SUBNET = "10.99.0";
const env = { ...process.env, PATH: `${process.env.PATH}:/usr/sbin:/sbin` };

/** Runs `ip` commands, in the namespace that `through` enters. */
function ip(commands, through = []) {
  const [program, ...words] = [...through, "ip", "-batch", "-"];
  execFileSync(program, words, { env, input: commands.join("\n") });
}

/**
 * Runs this script again in a new namespace, and exits with its status. There it returns nothing.
 * Returns the reason if the system does not allow it.
 */
export function enterPrivateNetwork() {
  const network = readlinkSync("/proc/self/ns/net");
  if (process.env[OUTER] && process.env[OUTER] !== network) {
    ip(["link set lo up", "link add name switch type bridge", `addr add ${SUBNET}.1/24 dev switch`, "link set switch up"]);
    return undefined;
  }
  const probe = spawnSync("unshare", [...UNSHARE, "ip", "link", "add", "name", "switch", "type", "bridge"], { env });
  if (probe.status !== 0) return `needs iproute2 and user namespaces: ${probe.error ?? probe.stderr}`;
  const again = [...UNSHARE, process.execPath, ...process.argv.slice(1)];
  process.exit(spawnSync("unshare", again, { env: { ...env, [OUTER]: network }, stdio: "inherit" }).status ?? 1);
}

const machines = [];

/** Resolves to `{ host, through }`: its address, and the words that run a program on it. */
export async function addMachine() {
  // It keeps the namespace alive until its input closes.
  const holder = spawn("unshare", ["--net", "sh", "-c", "echo && exec cat"], { stdio: ["pipe", "pipe", "inherit"] });
  await once(holder.stdout, "data");
  for (const handle of [holder, holder.stdin, holder.stdout]) handle.unref();
  const number = 10 + machines.length;
  const machine = { host: `${SUBNET}.${number}`, through: ["nsenter", "--target", String(holder.pid), "--net"] };
  machines.push(machine);
  ip([`link add name port${number} type veth peer name eth0 netns ${holder.pid}`, `link set port${number} master switch up`]);
  ip(["link set lo up", `addr add ${machine.host}/24 dev eth0`, "link set eth0 up"], machine.through);
  return machine;
}

/** Drops all packets between `victim` and the other machines, but not the script's. Returns the cure. */
export function partition(victim) {
  const others = machines.filter((machine) => machine !== victim);
  const change = (verb) => {
    // The metric tells the routes of overlapping partitions apart.
    const route = ({ host }) => `route ${verb} blackhole ${host} metric ${1 + machines.indexOf(victim)}`;
    ip(others.map(route), victim.through);
    for (const { through } of others) ip([route(victim)], through);
  };
  change("add");
  return () => change("del");
}
