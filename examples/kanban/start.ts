// Starts the hub, the bot and the page's server. Ctrl-C stops all three.
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import process from "node:process";
import { createInterface } from "node:readline";
import { parseArgs } from "node:util";
import { createServer } from "vite";

const text = { type: "string" } as const;
const { values } = parseArgs({ options: { syncline: text, python: text, listen: text, port: text, data: text } });
const BUILD = "../../build/release"; // in a clone; a copy uses the installed command and package
const { python = "python3", listen = "127.0.0.1:4455", port = "5173", data = "syncline-data" } = values;
const syncline = values.syncline ?? (existsSync(`${BUILD}/syncline`) ? `${BUILD}/syncline` : "syncline");
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit());

function start(program: string, args: string[], env = {}) {
  const child = spawn(program, args, { env: { ...env, ...process.env }, stdio: ["ignore", "inherit", "pipe"] });
  child.stderr.pipe(process.stderr);
  child.on("error", (error) => console.error(`cannot start ${program}: ${error.message}`));
  process.on("exit", () => child.kill());
  return child;
}

const hub = start(syncline, ["hub", "--config", "hub.json", "--listen", listen, "--data", data]);
hub.on("close", () => process.exit(1));
const address = await new Promise<string>((resolve) => {
  createInterface(hub.stderr).on("line", (line) => {
    const found = /listening on ([\w.]+:\d+)/.exec(line);
    if (found) resolve(`ws://${found[1]}`);
  });
});
process.env.VITE_HUB = address;

const bot = start(python, ["bot.py", address], { PYTHONPATH: `${BUILD}/python/site` });
bot.on("close", (status) => status && console.error("The bot has stopped; the boards work without it."));

const server = await (await createServer({ server: { host: "127.0.0.1", port: Number(port) } })).listen();
const [page] = server.resolvedUrls!.local;
console.log(`\nAlice, a lead:  ${page}?name=alice\nBob:            ${page}?name=bob\n`);
