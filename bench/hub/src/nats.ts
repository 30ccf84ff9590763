// Three NATS servers on loopback, and the leanest client that can publish to JetStream.
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { Server, type Program } from "./servers.js";

export async function freePorts(count: number): Promise<number[]> {
  const listeners = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(listeners.map((listener) => once(listener, "listening")));
  const ports = listeners.map((listener) => (listener.address() as AddressInfo).port);
  await Promise.all(listeners.map((listener) => once(listener.close(), "close")));
  return ports;
}

export class NatsCluster {
  private constructor(
    readonly servers: Server<Program>[],
    private readonly monitorPorts: number[],
  ) {}

  /** Starts them with their default settings, and waits for JetStream. */
  static async start(program: string, folder: string): Promise<NatsCluster> {
    const ports = await freePorts(9);
    const routes = ports.slice(3, 6).map((port) => `nats://127.0.0.1:${port}`);
    const start = (i: number) => {
      const options = {
        name: `nats${i}`,
        addr: "127.0.0.1",
        port: ports[i],
        http_port: ports[6 + i],
        store_dir: `${folder}/nats${i}`,
        cluster_name: "bench",
        cluster: routes[i],
        routes: routes.join(","),
      };
      const words = Object.entries(options).map(([name, value]) => `--${name}=${value}`);
      const command = () => [program, "--jetstream", ...words];
      return Server.start({ name: "nats-server", command, listening: /client connections on [\d.]+:(\d+)/ }, folder);
    };
    const cluster = new NatsCluster(await Promise.all([0, 1, 2].map(start)), ports.slice(6));
    while (!(await cluster.#monitor(0, "jsz")).meta_cluster?.leader) await sleep(100);
    return cluster;
  }

  /** The value of `--cluster`, beginning with server `first`. */
  urls(first: number): string {
    return this.servers.map((_, i) => `nats://127.0.0.1:${this.servers[(first + i) % 3].port}`).join(",");
  }

  /** The messages that all connected clients have published, as the servers count them. */
  async published(): Promise<number> {
    let sum = 0;
    for (const i of [0, 1, 2]) for (const client of (await this.#monitor(i, "connz")).connections) sum += client.in_msgs;
    return sum;
  }

  async #monitor(i: number, page: string) {
    const response = await fetch(`http://127.0.0.1:${this.monitorPorts[i]}/${page}`);
    return (await response.json()) as { meta_cluster?: { leader?: string }; connections: { in_msgs: number }[] };
  }
}

/** Sends one request at a time. */
export class NatsClient {
  readonly #socket: Socket;
  #onReply: (json: string) => void = () => {};

  constructor(port: number) {
    this.#socket = connect({ host: "127.0.0.1", port, noDelay: true }).setEncoding("utf8");
    this.#socket.write('CONNECT {"verbose":false}\r\nSUB reply 1\r\n');
    let text = "";
    this.#socket.on("data", (chunk: string) => {
      if (chunk.includes("PING\r\n")) this.#socket.write("PONG\r\n");
      const reply = /^MSG .*\r\n(.*)\r\n/m.exec((text += chunk));
      if (!reply) return;
      text = "";
      this.#onReply(reply[1]);
    });
  }

  async request(subject: string, body: string): Promise<void> {
    this.#socket.write(`PUB ${subject} reply ${body.length}\r\n${body}\r\n`);
    const reply = await new Promise<string>((resolve) => (this.#onReply = resolve));
    if (reply.includes('"error"')) throw new Error(`${subject}: ${reply}`);
  }

  close(): void {
    this.#socket.destroy();
  }
}
