// Measures what files and live lists cost a hub, and prints a table. README.md has the method.
import { mkdirSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { measureDeletions, measureFiles } from "./files.js";
import { measureLists } from "./lists.js";
import { measureSidebar } from "./sidebar.js";
import { measureThumbnails } from "./thumbnails.js";

export type Report = (job: string, result: string, target: string, met: boolean) => void;

const { values: given } = parseArgs({
  options: {
    rounds: { type: "string", default: "3" },
    jobs: { type: "string", default: "files,deletions,thumbnails,lists,sidebar" },
    syncline: { type: "string", default: "build/release/syncline" },
  },
});

const lines = ["| Job | Result | Target | Met |", "|---|---|---|---|"];
const report: Report = (job, result, target, met) => void lines.push(`| ${job} | ${result} | ${target} | ${met ? "yes" : "no"} |`);

if (given.jobs.includes("files")) await measureFiles(given.syncline, Number(given.rounds), report);
if (given.jobs.includes("thumbnails")) await measureThumbnails(given.syncline, report);
if (given.jobs.includes("deletions")) await measureDeletions(given.syncline, Number(given.rounds), report);
if (given.jobs.includes("lists")) await measureLists(given.syncline, Number(given.rounds), report);
if (given.jobs.includes("sidebar")) await measureSidebar(given.syncline, Number(given.rounds), report);
const table = lines.join("\n");
console.log(table);
mkdirSync("build/bench", { recursive: true });
writeFileSync("build/bench/applications.md", `${table}\n`);
