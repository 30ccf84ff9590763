// Joins the reports of a run of typing, since an editor makes an edit of each key.
// docs/internals/decisions/0142-rejected-typing.md has the reasons.
import type { SynclineError } from "../base/error.js";
import { itemAt } from "../document/updates.js";
import { kindOf } from "../document/version.js";
import type { Type } from "../document/version.js";
import type { TracedWrite } from "./writes.js";

type Report = { error: SynclineError; paths: string[]; writes: TracedWrite[] };

/** The reasons that only follow from an earlier rejection. */
const CONSEQUENCES = ["depends_on_refused", "refused_before"];

/** Joins consecutive reports that write in only one text, and were rejected for one reason. */
export function joinTypingRuns(reports: Report[]): Report[] {
  const runs: { text: Type | null; reports: Report[] }[] = [];
  for (const report of reports) {
    const [run, texts] = [runs.at(-1), [...new Set(report.writes.map(textOf))]];
    const continues =
      run?.text &&
      texts.every((text) => text === run.text) &&
      follows(report.error, run.reports[0]!.error);
    if (continues) run.reports.push(report);
    else runs.push({ text: texts.length === 1 ? texts[0]! : null, reports: [report] });
  }
  return runs.map(({ reports }) => ({
    error: reports[0]!.error,
    paths: [...new Set(reports.flatMap(({ paths }) => paths))],
    writes: reports.flatMap(({ writes }) => writes),
  }));
}

const follows = (error: SynclineError, first: SynclineError): boolean =>
  CONSEQUENCES.includes(error.reason) ||
  (error.reason === first.reason && error.rule === first.rule);

/** The outermost text or XML around a write, which is the document of one editor. */
function textOf({ origin, root }: TracedWrite): Type | null {
  let text: Type | null = null;
  const item = origin && itemAt(origin.source.doc, origin.id);
  // Yjs forgets the items of a removed paragraph, but the write still names its root.
  const innermost = item ? item.parent : origin?.source.doc.share.get(root);
  for (let type = (innermost ?? null) as Type | null; type; type = type.parent)
    if (!["map", "array"].includes(kindOf(type))) text = type;
  return text;
}
