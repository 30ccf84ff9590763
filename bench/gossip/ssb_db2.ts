// Times a fresh ssb-db2 peer that replicates one feed from another ssb-db2 peer over EBT.
//
// The source runs in a process of its own. The time runs from dialing until the last message is
// verified and written to the log; it leaves out start-up and the indexes that follow the log.
import { fork } from "node:child_process";
import { once } from "node:events";
import { resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { promisify } from "node:util";
import { until } from "../../tests/support/until.mjs";

type Callback<T = void> = (error: Error | null, value: T) => void;

/** The parts of tests/ssb/stock.mjs that are used here. */
interface StockPeer {
  id: string;
  address: string;
  follow(feed: string): void;
  connect(address: string): Promise<unknown>;
  publish(content: object): Promise<unknown>;
  stop(): Promise<void>;
  ssb: {
    ebt: { clock(done: Callback<Record<string, number>>): void };
    db: {
      onMsgAdded(listener: (event: { kvt: { value: { sequence: number } } }) => void): void;
      getLog(): { onDrain(done: () => void): void };
    };
  };
}
interface Stock {
  startStock(options: { db: string }): Promise<StockPeer>;
}

export interface CatchUp {
  messages: number;
  seconds: number;
}

const TIMEOUT_MS = 300_000;

const loadStock = (): Promise<Stock> => import(pathToFileURL(resolve("tests/ssb/stock.mjs")).href);

/** Publishes the feed, reports its address to the parent, and serves until the parent leaves. */
async function serveFeed(messages: number): Promise<void> {
  process.once("disconnect", () => process.exit());
  const { startStock } = await loadStock();
  const source = await startStock({ db: "ssb-db2" });
  for (let index = 0; index < messages; ++index) await source.publish({ type: "set", key: `k${index}`, value: index });
  // A peer that connects earlier is told a shorter feed, and then waits for batches of live updates.
  await until(async () => (await promisify(source.ssb.ebt.clock)())[source.id] === messages, "the vector clock");
  process.send?.({ id: source.id, address: source.address });
}

async function catchUp(messages: number): Promise<CatchUp> {
  const child = fork(fileURLToPath(import.meta.url), [`${messages}`], { stdio: ["ignore", 2, 2, "ipc"] });
  child.once("exit", () => {
    throw new Error("the source peer ended early");
  });
  const [source] = (await once(child, "message")) as [{ id: string; address: string }];
  const fresh = await (await loadStock()).startStock({ db: "ssb-db2" });
  fresh.follow(source.id);
  const stored = new Promise<void>((done) =>
    fresh.ssb.db.onMsgAdded(({ kvt }) => {
      if (kvt.value.sequence === messages) fresh.ssb.db.getLog().onDrain(done);
    }),
  );
  const start = performance.now();
  await fresh.connect(source.address);
  await stored;
  const seconds = (performance.now() - start) / 1000;
  await fresh.stop();
  return { messages, seconds };
}

const messages = Number(process.argv[2] ?? 5000);
if (!Number.isInteger(messages) || messages < 1) {
  console.error(`invalid number of messages "${process.argv[2]}": expected a positive integer`);
  process.exit(2);
}
setTimeout(() => {
  throw new Error(`ssb-db2 did not finish within ${TIMEOUT_MS / 1000} s`);
}, TIMEOUT_MS);
if (process.send) {
  await serveFeed(messages);
} else {
  console.log(JSON.stringify(await catchUp(messages)));
  process.exit();
}
