// The guards table: each operation of a hub, against each guard. README.md explains it.
//
//     node tests/crossings/guards.mjs SYNCLINE [cluster | syncer] [PATTERN…]
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import process from "node:process";
import { Cell } from "./guards/cell.mjs";
import { COLUMNS } from "./guards/columns.mjs";
import { startGuardedHub } from "./guards/hub.mjs";
import { JOIN_COLUMNS, JoinCell } from "./guards/join_cell.mjs";
import { JOIN_HOSTS } from "./guards/join_hosts.mjs";
import { JOIN_ROWS } from "./guards/join_rows.mjs";
import { OPERATIONS } from "./guards/operations.mjs";
import { REST_ROWS } from "./guards/rest_rows.mjs";
import { SYNC_ROWS } from "./guards/sync_rows.mjs";
import { YJS_ROWS } from "./guards/yjs_rows.mjs";

const CELLS_AT_ONCE = 16;
const words = process.argv.slice(3);
const where = Object.hasOwn(JOIN_HOSTS, words[0]) ? words.shift() : "hub";
const patterns = words.map((source) => new RegExp(source));
const rows = Object.entries({ rest: REST_ROWS, sync: SYNC_ROWS, yjs: YJS_ROWS }).flatMap(([protocol, table]) =>
  Object.entries(table).map(([name, row]) => ({ name, protocol, needs: [], costs: [], ...row })));
const joinRows = Object.entries(JOIN_ROWS).map(([name, row]) => ({ name: `join by ${name}`, ...row }));

// Most of the time would be spent in fsync.
if (existsSync("/dev/shm")) process.env.TMPDIR = "/dev/shm";

const counts = { all: 0, passed: 0 };

async function play(cell) {
  try {
    await cell.play();
    counts.passed++;
  } catch (error) {
    console.log(`FAILED ${cell.column.name}: ${cell.row.name}: ${error.message.replace(/\s+/g, " ")}`);
  } finally {
    cell.close();
  }
}

/** Plays the chosen cells of a table, and then closes the `shared` hub. */
async function playTable(TableCell, columns, tableRows, shared) {
  for (const column of columns) {
    const left = tableRows.filter((row) => row.name.match(column.rows) && patterns.every((pattern) => pattern.test(`${column.name}: ${row.name}`)));
    if (left.length === 0) continue;
    counts.all += left.length;
    const hub = (await column.hub?.()) ?? shared;
    await Promise.all(Array.from({ length: column.atOnce ?? CELLS_AT_ONCE }, async () => {
      while (left.length > 0) await play(new TableCell(hub, column, left.shift()));
    }));
    if (hub !== shared) await hub.close();
  }
  await shared.close();
}

if (where === "hub") await playTable(Cell, COLUMNS, rows, await startGuardedHub());
const host = await JOIN_HOSTS[where]();
await playTable(JoinCell, JOIN_COLUMNS.filter((column) => !(column.hubWide && host.lacksHubRules)), joinRows, host);

console.log(`guards: ${counts.passed} of ${counts.all} cells passed`);
const missing = OPERATIONS.filter((name) => !rows.some((row) => row.name === name));
assert.equal(missing.length, 0, `operations without a row: ${missing.join(", ")}`);
process.exitCode = counts.passed > 0 && counts.passed === counts.all ? 0 : 1;
