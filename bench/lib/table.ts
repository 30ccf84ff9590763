// Prints Markdown tables, a row at a time.

export const printRow = (...cells: string[]): void => console.log(`| ${cells.join(" | ")} |`);

export type Report = (job: string, result: string, target: string, met: boolean) => void;

/** Starts a table of results and their targets, and returns the function that adds a row. */
export function targetTable(): Report {
  console.log("| Job | Result | Target | Met |\n|---|---|---|---|");
  return (job, result, target, met) => printRow(job, result, target, met ? "yes" : "no");
}
