// The command line of data.mjs.
import { parseArgs } from "node:util";

const { values, positionals } = parseArgs({ allowPositionals: true, options: { driver: { type: "string" }, sample: { type: "boolean" } } });

export const { driver, sample } = values;
export const patterns = positionals.slice(1).map((pattern) => new RegExp(pattern));
