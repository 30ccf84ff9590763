// The table and the chart of the hub benchmark.
import type { Row } from "./job.js";

export interface Result extends Row {
  /** The median of each server that can do the work. */
  medians: Record<string, number>;
  /** Its figure in each round. */
  samples: Record<string, number[]>;
}

const COLOURS: Record<string, string> = {
  syncline: "#0b7285",
  baseline: "#868e96",
  floor: "#2b8a3e",
  hocuspocus: "#9c36b5",
  "y-sweet": "#c2255c",
  "y-websocket": "#f08c00",
};

export function median(numbers: number[]): number {
  const sorted = [...numbers].sort((a, b) => a - b);
  return (sorted[(sorted.length - 1) >> 1] + sorted[sorted.length >> 1]) / 2;
}

export const figure = (value: number, unit: string) => `${Number(value.toPrecision(3)).toLocaleString("en-US")} ${unit}`;

/** The median of `other` divided by Syncline's, and the range of that ratio over the rounds. */
function ratio({ medians, samples }: Result, other: string): string {
  const rounds = samples.syncline.map((own, round) => samples[other][round] / own);
  const [middle, least, most] = [medians[other] / medians.syncline, Math.min(...rounds), Math.max(...rounds)].map((value) =>
    value.toFixed(value < 0.1 ? 3 : 2),
  );
  return `${middle} (${least} to ${most})`;
}

/** A Markdown table: each server's median, then each other server's ratio to Syncline. */
export function markdown(results: Result[], servers: string[]): string {
  const others = servers.includes("syncline") ? servers.filter((name) => name !== "syncline") : [];
  const line = (cells: string[]) => `| ${cells.join(" | ")} |`;
  const rows = results.map((result) =>
    line([
      result.title,
      ...servers.map((name) => (name in result.medians ? figure(result.medians[name], result.unit) : "")),
      ...others.map((name) => (name in result.medians ? ratio(result, name) : "")),
    ]),
  );
  const heads = [...servers, ...others.map((name) => `${name} ÷ syncline`)];
  return [line(["Job", ...heads]), `|---|${"--:|".repeat(heads.length)}`, ...rows].join("\n") + "\n";
}

/** An SVG document with one group of bars for each row, scaled to the row's longest bar. */
export function svg(results: Result[], caption: string): string {
  const [left, width, bar] = [310, 380, 14];
  const parts: string[] = [];
  let y = 12;
  for (const { title, unit, medians } of results) {
    const bars = Object.entries(medians);
    const longest = Math.max(...Object.values(medians));
    parts.push(`<text x="${left - 8}" y="${y + (bars.length * bar) / 2 + 3}" text-anchor="end">${title}</text>`);
    for (const [name, value] of bars) {
      const length = Math.max(1, Math.round((value / longest) * width));
      parts.push(
        `<rect x="${left}" y="${y}" width="${length}" height="${bar - 2}" fill="${COLOURS[name]}"/>`,
        `<text x="${left + length + 5}" y="${y + bar - 4}">${name} ${figure(value, unit)}</text>`,
      );
      y += bar;
    }
    y += 12;
  }
  const escaped = caption.replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
  return `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${left + width + 150} ${y + 34}" font-family="sans-serif" font-size="11">
<rect width="100%" height="100%" fill="#fff"/>
${parts.join("\n")}
<text x="8" y="${y + 8}" fill="#868e96">Shorter is better. Each group has its own scale.</text>
<text x="8" y="${y + 24}" fill="#868e96" font-size="9">${escaped}</text>
</svg>
`;
}
