// Real NATS servers, and hubs on them, for the cluster tests.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { until } from "../../support/until.mjs";
import { freePort } from "./free_ports.mjs";
import { Running, temporaryDirectory, within } from "./support.mjs";

const CLIENT_PORT = 14222;
const ROUTE_PORT = 16222;
/** Milliseconds; an election and a lease, several times over. */
export const RECOVERY = 90_000;

export const required = Boolean(process.env.SYNCLINE_REQUIRE_CLUSTER_TESTS);

/** Ends the script as skipped; in CI, as failed. */
export function skipAll(why) {
  console.error(`${required ? "cannot run" : "skipped"}: ${why}`);
  process.exit(required ? 1 : 77);
}

/** Runs tools/nats_server.sh. Returns `{ path }` or `{ error }`. */
export function findServer(...args) {
  const script = fileURLToPath(new URL("../../../tools/nats_server.sh", import.meta.url));
  const { status, stdout, stderr } = spawnSync(script, args, { encoding: "utf8" });
  return status === 0 ? { path: stdout.trim() } : { error: stderr };
}

const current = findServer();
if (current.error !== undefined) skipAll(current.error);

const servers = new Set();
process.on("exit", () => servers.forEach((server) => server.child.kill("SIGKILL")));

let hosts = 0;
/** A loopback address of this process alone, so that a server can restart on the same port. */
const loopbackHost = () => `127.${100 + ((process.pid >> 8) % 150)}.${process.pid & 255}.${++hosts}`;

export class NatsServer {
  /** `config`: more of its configuration file, and `storage` of its section "jetstream". `through`: a program that starts it. */
  constructor({ host = loopbackHost(), port = CLIENT_PORT, config = "", jetstream = true, storage = "", program, through = [], directory = temporaryDirectory() } = {}) {
    const file = join(directory, "nats.conf");
    const store = jetstream ? `jetstream { store_dir: "${directory}"\n${storage} }` : "";
    writeFileSync(file, `server_name: "${host}"\nhost: "${host}"\nport: ${port}\n${store}\n${config}\n`);
    Object.assign(this, { host, words: [...through, program ?? current.path, "--config", file] });
    this.#setPort(port);
  }

  #setPort(port) {
    this.port = port;
    this.url = `nats://${this.host}:${port}`;
  }

  async start() {
    this.log = "";
    this.child = spawn(this.words[0], this.words.slice(1), { stdio: ["ignore", "ignore", "pipe"] });
    this.child.stderr.on("data", (text) => (this.log += text));
    this.exited = once(this.child, "exit");
    servers.add(this);
    await until(() => this.log.includes("Server is ready") || this.child.exitCode !== null, "a NATS server", RECOVERY);
    if (this.child.exitCode !== null) throw new Error(`nats-server did not start: ${this.log}`);
    this.#setPort(Number(/client connections on .*:(\d+)/.exec(this.log)[1]));
    return this;
  }

  async kill() {
    this.child.kill("SIGKILL");
    await this.exited;
    servers.delete(this);
  }

  /** Sends a request of the JetStream API, and resolves to its reply. A string is sent as it is. */
  async request(subject, body = "") {
    const socket = connect(this.port, this.host);
    const payload = typeof body === "string" ? body : JSON.stringify(body);
    socket.write(`CONNECT {"verbose":false}\r\nSUB reply 1\r\nPUB ${subject} reply ${payload.length}\r\n${payload}\r\n`);
    const read = async () => {
      let text = "";
      for await (const chunk of socket) {
        const reply = /^MSG .*\r\n(.*)\r\n/m.exec((text += chunk));
        if (reply) return JSON.parse(reply[1]);
      }
      throw new Error(`no reply to ${subject}: ${text}`);
    };
    return within(read(), `reply to ${subject}`);
  }

  /** Changes settings of a stream. */
  async updateStream(name, changes) {
    const { config } = await this.request(`$JS.API.STREAM.INFO.${name}`);
    const { error } = await this.request(`$JS.API.STREAM.UPDATE.${name}`, { ...config, ...changes });
    if (error) throw new Error(`cannot update ${name}: ${error.description}`);
  }
}

/** Starts three servers as one JetStream cluster. `places` has `{ host, through }` for each. */
export async function startNats(places = [0, 1, 2].map(() => ({ host: loopbackHost() })), options = {}) {
  const routes = places.map(({ host }) => `"nats://${host}:${ROUTE_PORT}"`);
  const started = await Promise.all(
    places.map((place) => {
      const config = `cluster { name: test, listen: "${place.host}:${ROUTE_PORT}", routes: [${routes}] }`;
      return new NatsServer({ ...options, ...place, config }).start();
    }),
  );
  await until(() => started.every(({ log }) => log.includes("metadata leader")), "a JetStream leader", RECOVERY);
  return started;
}

/** The value of `--cluster`, beginning with server number `first`. */
export const urlsOf = (all, first = 0) => all.map((_, i) => all[(first + i) % all.length].url).join(",");

/** Starts a hub of a cluster, and resolves once it listens. */
export async function startMember(urls, { host = "127.0.0.1", port, threads = 2, more = [], through, executable } = {}) {
  const args = ["hub", "--listen", `${host}:${port ?? (await freePort())}`, "--threads", String(threads), "--cluster", urls, ...more];
  const hub = new Running(args, {}, undefined, through, executable);
  const [, address] = await hub.until(({ stderr }) => /listening on (\S+)/.exec(stderr), "its address");
  hub.url = `ws://${address}`;
  hub.env = { SYNCLINE_HUB: hub.url };
  hub.fetch = (path, options) => fetch(`http://${address}${path}`, options);
  hub.metric = async (name) => {
    const text = await (await hub.fetch("/metrics")).text();
    return Number(new RegExp(`^syncline_${name} (.*)$`, "m").exec(text)[1]);
  };
  return hub;
}

/** Resolves once all `hubs` are ready and know each other. */
export function ready(...hubs) {
  const isReady = async (hub) => (await hub.fetch("/readyz")).ok && (await hub.metric("cluster_hubs")) >= hubs.length;
  return until(async () => (await Promise.all(hubs.map(isReady))).every(Boolean), "ready hubs", RECOVERY).catch(
    (error) => Promise.reject(new Error(`${error.message}: ${hubs.map(({ stderr }) => stderr).join("\n")}`)),
  );
}
