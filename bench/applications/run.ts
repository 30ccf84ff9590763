// Measures what files, live lists and members cost a hub, and prints a table. README.md has the method.
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { targetTable } from "../lib/table.js";
import { measureDevice } from "./device.js";
import { measureDeletions, measureFiles } from "./files.js";
import { measureFirstQueries } from "./first_queries.js";
import { measureGroups } from "./groups.js";
import { measureLists } from "./lists.js";
import { measureMembers } from "./members.js";
import { measureLargeQueries, measureQueries } from "./queries.js";
import { measureSidebar } from "./sidebar.js";
import { measureThumbnails } from "./thumbnails.js";
import { measureWorkspace } from "./workspace.js";

const given = parseOptions({ rounds: 3, objects: 10_000, jobs: "files,deletions,thumbnails,lists,queries,first-queries,large-queries,sidebar,members,groups,workspace,device", syncline: SYNCLINE });
const report = targetTable();

if (given.jobs.includes("files")) await measureFiles(given.syncline, given.rounds, report);
if (given.jobs.includes("thumbnails")) await measureThumbnails(given.syncline, report);
if (given.jobs.includes("deletions")) await measureDeletions(given.syncline, given.rounds, report);
if (given.jobs.includes("lists")) await measureLists(given.syncline, given.rounds, report);
if (given.jobs.split(",").includes("queries")) await measureQueries(given.syncline, given.rounds, report);
if (given.jobs.includes("first-queries")) await measureFirstQueries(given.syncline, given.rounds, given.objects, report);
if (given.jobs.includes("large-queries")) await measureLargeQueries(given.syncline, report);
if (given.jobs.includes("sidebar")) await measureSidebar(given.syncline, given.rounds, report);
if (given.jobs.includes("members")) await measureMembers(given.syncline, given.rounds, report);
if (given.jobs.includes("groups")) await measureGroups(given.syncline, given.rounds, report);
if (given.jobs.includes("workspace")) await measureWorkspace(given.syncline, given.rounds, report);
if (given.jobs.includes("device")) await measureDevice(given.syncline, given.rounds, given.objects, report);
