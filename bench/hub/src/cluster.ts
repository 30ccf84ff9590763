// Compares two hubs on three NATS servers with two Hocuspocus servers on Redis. They take turns, and
// a figure is the median of its rounds. Prints a Markdown table, and writes build/bench/cluster.md.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { failover, latencies, manyAtOnce, messagesPerUpdate, oneAtATime, type Deployment } from "./cluster_jobs.js";
import { freePorts, NatsCluster } from "./nats.js";
import { figure, median } from "./report.js";
import { Server, serverKinds, type ServerKind } from "./servers.js";

const OUTPUT = "build/bench";
const ROUND_TIMEOUT_MS = 600_000;
/** For two minutes after a hub joins, objects move to it, which disconnects their clients. */
const SETTLE_MS = 125_000;

const { values: options } = parseArgs({
  options: {
    nats: { type: "string", default: "nats-server" },
    rounds: { type: "string", default: "3" },
    syncline: { type: "string", default: "build/release/syncline" },
  },
});
const rounds = Number(options.rounds);
if (!Number.isInteger(rounds) || rounds < 1) {
  console.error(`bench: invalid --rounds "${options.rounds}": expected a positive integer`);
  process.exit(2);
}
const [syncline, hocuspocus] = serverKinds(options.syncline);

/** Starts two servers of `kind`, each with the further arguments that `more` returns. */
function startPair(kind: ServerKind, folder: string, more: (i: number) => string[]): Promise<Server[]> {
  const start = (i: number) =>
    Server.start({ ...kind, command: (own) => [...kind.command(own), ...more(i)] }, mkdtempSync(`${folder}/hub-`));
  return Promise.all([0, 1].map(start));
}

const stop = ({ hubs, brokers }: Deployment) => Promise.all([...hubs, ...brokers].map((server) => server.stop("SIGKILL")));

async function measureSyncline(folder: string) {
  const nats = await NatsCluster.start(options.nats, folder);
  const hubs = await startPair(syncline, folder, (i) => ["--cluster", nats.urls(i)]);
  for (const { port } of hubs) while (!(await fetch(`http://127.0.0.1:${port}/readyz`)).ok) await sleep(100);
  await sleep(SETTLE_MS);
  const deployment = { hubs, brokers: nats.servers };
  const figures = {
    single: await oneAtATime(deployment),
    many: await manyAtOnce(deployment),
    latencies: await latencies(nats, hubs),
    messagesFor1: await messagesPerUpdate(nats, hubs, 1),
    messagesFor500: await messagesPerUpdate(nats, hubs, 500),
    failover: await failover(hubs),
  };
  await stop(deployment);
  return figures;
}

async function measureHocuspocus(folder: string) {
  const [port] = await freePorts(1);
  const command = () => ["redis-server", "--bind", "127.0.0.1", "--port", `${port}`, "--dir", folder];
  const redis = await Server.start({ name: "redis-server", command, listening: /port=(\d+)[^]*Ready to accept/ }, folder);
  const deployment = { hubs: await startPair(hocuspocus, folder, () => [`${port}`]), brokers: [redis] };
  const figures = { single: await oneAtATime(deployment), many: await manyAtOnce(deployment) };
  await stop(deployment);
  return figures;
}

async function runRound() {
  const folder = mkdtempSync(`${OUTPUT}/data-`);
  process.on("exit", () => rmSync(folder, { recursive: true, force: true, maxRetries: 3 }));
  const timer = setTimeout(() => {
    throw new Error("a round of the cluster benchmark did not finish in time");
  }, ROUND_TIMEOUT_MS);
  const round = { ours: await measureSyncline(folder), theirs: await measureHocuspocus(folder) };
  clearTimeout(timer);
  return round;
}

type Round = Awaited<ReturnType<typeof runRound>>;
type Row = [title: string, unit: string, figures: (round: Round) => number[], other: string];

const ROWS: Row[] = [
  ["hubs' CPU per update, one at a time", "µs", (r) => [r.ours.single.hubs, r.theirs.single.hubs], "Hocuspocus"],
  ["NATS' CPU for the same", "µs", (r) => [r.ours.single.brokers, r.theirs.single.brokers], "Redis"],
  ["hubs' CPU per update, 200 objects at once", "µs", (r) => [r.ours.many.hubs, r.theirs.many.hubs], "Hocuspocus"],
  ["NATS' CPU for the same", "µs", (r) => [r.ours.many.brokers, r.theirs.many.brokers], "Redis"],
  ["latency of a delivery", "ms", (r) => [r.ours.single.latency, r.theirs.single.latency], "Hocuspocus"],
  ["latency of a delivery", "ms", (r) => [r.ours.latencies.delivery, r.ours.latencies.publish], "a bare JetStream publish"],
  ["NATS messages per update, 500 subscribers", "", (r) => [r.ours.messagesFor500, r.ours.messagesFor1], "1 subscriber"],
  ["writes resume after the owner is killed", "s", (r) => [r.ours.failover], ""],
];

function table(results: Round[]): string {
  const lines = ROWS.map(([title, unit, figures, other]) => {
    const samples = results.map(figures);
    const [ours, theirs] = samples[0].map((_, column) => median(samples.map((sample) => sample[column])));
    const beside = other ? [other, figure(theirs, unit).trim(), (ours / theirs).toFixed(2)] : ["", "", ""];
    return `| ${[title, figure(ours, unit).trim(), ...beside].join(" | ")} |`;
  });
  return ["| Job | Syncline | Compared with | Its figure | Ratio |", "|---|--:|---|--:|--:|", ...lines].join("\n");
}

for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
mkdirSync(OUTPUT, { recursive: true });
const results: Round[] = [];
while (results.length < rounds) {
  console.error(`bench: cluster, round ${results.length + 1} of ${rounds}`);
  results.push(await runRound());
}
const report = `${table(results)}\n\n${cpus()[0].model}, ${cpus().length} CPUs; Node ${process.version}\n`;
console.log(report);
writeFileSync(`${OUTPUT}/cluster.md`, report);
process.exit(0);
