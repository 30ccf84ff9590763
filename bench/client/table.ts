// The cost table: how much more each row costs, under each column, in an object of ten times the size.
import { Author, closeAll, openSyncline, openYjs } from "./clients.js";
import type { Client } from "./clients.js";
import { attach, columns } from "./columns.js";
import type { Column } from "./columns.js";
import { alternate, host, printRow } from "./host.js";
import type { Options } from "./host.js";
import { rows } from "./rows.js";

const GROWTH_MAX = 2;
const YJS = "Yjs";

interface Cell {
  growth: number;
  /** In the large object. */
  time: number;
}

/** A measurement is shorter than one garbage collection, so the cheapest round counts. A cell above the limit gets more rounds. */
async function measureCell(row: string, anns: Client[], bobs: Author[], rounds: number): Promise<Cell> {
  const sides = anns.map((ann, at) => () => rows[row](ann, bobs[at]));
  let [small, large] = (await alternate(row.endsWith("loop") ? 1 : Math.min(rounds, 2), sides)).map((costs) => Math.min(...costs.map(({ time }) => time)));
  for (let round = 1; round < rounds && Math.max(large / small, small / large) > 0.75 * GROWTH_MAX; ++round) {
    small = Math.min(small, (await sides[0]()).time);
    large = Math.min(large, (await sides[1]()).time);
  }
  return { growth: large / small, time: large };
}

/** Each column gets new objects, so that none inherits the tombstones of another. */
async function measureColumn(name: string, rowNames: string[], { hub, records, rounds }: Options): Promise<Map<string, Cell>> {
  const column: Column = columns[name] ?? {};
  const [anns, bobs]: [Client[], Author[]] = [[], []];
  const needsTree = rowNames.some((row) => !/field|push|remove|keystroke|undo/.test(row));
  for (const size of [records / 10, records]) {
    const bob = await Author.create(hub, { tasks: size, nodes: needsTree ? size : 0, notes: size }, column.creation);
    const ann = name === YJS ? undefined : await openSyncline(bob, column.stores ? bob.name : undefined);
    if (ann) await attach(column, ann.object);
    anns.push(ann ?? (await openYjs(bob)));
    bobs.push(bob);
  }
  await host.collectGarbage();
  const cells = new Map<string, Cell>();
  for (const row of rowNames) cells.set(row, await measureCell(row, anns, bobs, rounds));
  await closeAll();
  return cells;
}

export async function runTable(pattern: RegExp, options: Options): Promise<void> {
  const rowsOf = (...names: string[]): string[] => Object.keys(rows).filter((row) => names.some((name) => pattern.test(`${name}/${row}`)));
  const names = Object.keys(columns).filter((name) => rowsOf(name).length > 0);
  if (names.length === 0) throw new Error(`no cell matches ${pattern}: cells are named COLUMN/ROW, such as "observer/remote push"`);
  const results = [await measureColumn(YJS, rowsOf(...names), options)];
  for (const name of names) results.push(await measureColumn(name, rowsOf(name), options));

  let misses = 0;
  await printRow([`Growth from ${options.records / 10} to ${options.records} records (ms there)`, YJS, ...names]);
  await host.print(`|---|${"--:|".repeat(results.length)}`);
  for (const [row, yjs] of results[0]) {
    const show = (cell?: Cell): string => {
      if (!cell) return "";
      const text = `${cell.growth.toFixed(1)}× (${cell.time.toFixed(cell.time < 10 ? 1 : 0)})`;
      if (cell.growth <= Math.max(GROWTH_MAX, yjs.growth)) return text;
      ++misses;
      return `**${text} MISS**`;
    };
    await printRow([row, ...results.map((cells) => show(cells.get(row)))]);
  }
  await host.print(`\nCells that grow more than ${GROWTH_MAX}× and more than Yjs: ${misses}.\n`);
}
