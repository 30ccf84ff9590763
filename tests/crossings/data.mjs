// The data table: each kind of value, in each situation where two users' work meets. README.md explains it.
//
//     node tests/crossings/data.mjs SYNCLINE [--sample] [--driver PATH] [PATTERN…]
import { existsSync } from "node:fs";
import process from "node:process";
import { startHub } from "../e2e/support/support.mjs";
import { COLUMNS } from "./data/columns.mjs";
import { LIMITS, UNPLAYABLE } from "./data/limits.mjs";
import { patterns, sample } from "./data/options.mjs";
import { play } from "./data/play.mjs";
import { LANGUAGES, Program } from "./data/program.mjs";
import { HOLDERS, ROWS } from "./data/rows.mjs";
import { SETTINGS } from "./data/settings.mjs";

/** Returns the cells whose names match all patterns. A cell's `script` is its column, or the limit that replaces it. */
function cellsOf(setting, language, column) {
  const holders = HOLDERS.filter((holder) => column.needs?.(holder) ?? true);
  // In a sample the holders take turns, so that a row meets each one in some setting and language.
  const turn = Object.keys(SETTINGS).indexOf(setting) + Object.keys(LANGUAGES).indexOf(language);
  const holdersOf = (index) => (sample ? [holders[(turn + index) % holders.length]] : holders);
  const cells = ROWS.filter((row) => column.takes?.(row) ?? true).flatMap((row, index) => holdersOf(index).map((holder) => {
    const name = [setting, language, column.name, holder.name, row.name].join("/");
    return { name, holder, row: { ...row, ...(language === "c" && row.inC) }, script: [...UNPLAYABLE, ...LIMITS].find((limit) => limit.cells.test(name)) ?? column };
  }));
  return cells.filter(({ name }) => patterns.every((pattern) => pattern.test(name)));
}

function printFailure({ name, error }) {
  const line = /(columns|limits)\.mjs:\d+/.exec(error.stack)?.[0];
  console.log(`FAILED ${name}: ${error.message.replace(/\s+/g, " ")}${line ? ` (${line})` : ""}`);
}

/** Plays and returns the cells of one setting and language. */
async function playAll(setting, language, hub) {
  const cells = COLUMNS.flatMap((column) => cellsOf(setting, language, column));
  // The C API cannot move an element of an OrderedList, which Bob does.
  const [ann, bob] = [new Program("Ann", language), new Program("Bob", language === "c" ? "cpp" : language)];
  for (const script of new Set(cells.map((cell) => cell.script))) {
    if (!script.play) continue;
    const group = cells.filter((cell) => cell.script === script);
    await play(new SETTINGS[setting](ann, bob, hub), group);
    group.filter((cell) => cell.error).forEach(printFailure);
  }
  ann.close();
  bob.close();
  return cells;
}

// Most of the time would be spent in fsync.
if (existsSync("/dev/shm")) process.env.TMPDIR = "/dev/shm";

const hub = await startHub({ more: ["--threads", "1"] });
const cells = [];
for (const setting of Object.keys(SETTINGS)) {
  // A run often waits for the clients' timers, so the languages go at once.
  cells.push(...(await Promise.all(Object.keys(LANGUAGES).map((language) => playAll(setting, language, hub)))).flat());
}
await hub.stop();

for (const limit of [...UNPLAYABLE, ...LIMITS]) {
  const { length } = cells.filter(({ script }) => script === limit);
  if (length > 0) console.log(`limit in ${length} cells: ${limit.reason}`);
}
const played = cells.filter(({ script }) => script.play);
const passed = played.filter((cell) => !cell.error).length;
console.log(cells.length > 0 ? `data: ${passed} of ${played.length} cells passed` : `no cell matches ${patterns.join(" and ")}`);
process.exitCode = passed > 0 && passed === played.length ? 0 : 1;
