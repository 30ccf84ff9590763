// Runs the storage suite (unit_adapters_nats, the argument) against three real NATS servers.
import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { startNats, urlsOf } from "../support/nats.mjs";
import { command } from "../support/support.mjs";

const env = { ...process.env, SYNCLINE_TEST_NATS: urlsOf(await startNats()) };
const [status] = await once(spawn(command, process.argv.slice(3), { env, stdio: "inherit" }), "exit");
process.exit(status ?? 1);
