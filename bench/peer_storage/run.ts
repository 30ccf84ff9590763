// Measures what files, recovery codes and households cost peers, and prints a table. docs/internals/benchmarks.md has the method.
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { targetTable } from "../lib/table.js";
import { measureMemory, measureTransfer } from "./files.js";
import { measureFounders } from "./founders.js";
import { measureHouseholds } from "./households.js";

const given = parseOptions({ rounds: 3, jobs: "transfer,memory,founders,households", syncline: SYNCLINE });
const report = targetTable();

if (given.jobs.includes("transfer")) await measureTransfer(given.syncline, given.rounds, report);
if (given.jobs.includes("memory")) await measureMemory(given.syncline, report);
if (given.jobs.includes("founders")) await measureFounders(given.syncline, report);
if (given.jobs.includes("households")) await measureHouseholds(given.syncline, given.rounds, report);
