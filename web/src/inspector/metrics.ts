// Small charts of /metrics: each shows a gauge, or the rate of a counter, over the last samples.
import { h } from "../dom";
import { bytes } from "../format";
import { Sparkline } from "../sparkline";
import type { Hub } from "./hub";
import { poll } from "./schedule";
import { failure, loading } from "./widgets/notice";

const SAMPLE_MS = 2000;

/** Metrics without labels, by their names without "syncline_". */
type Sample = Map<string, number>;

interface Reading {
  now(name: string): number;
  /** Per second, since the previous sample. NaN for the first one. */
  rate(name: string): number;
}

interface Figure {
  title: string;
  read(reading: Reading): number;
  print?(value: number): string;
  /** The chart is shown only if the hub has this metric. */
  needs?: string;
}

const plain = (value: number): string => value.toLocaleString("en", { maximumFractionDigits: value < 100 ? 1 : 0 });

const FIGURES: Figure[] = [
  { title: "Connections", read: ({ now }) => now("connections") },
  { title: "Objects in memory", read: ({ now }) => now("objects_loaded") },
  { title: "Updates per second", read: ({ rate }) => rate("updates_total") },
  { title: "Written per second", read: ({ rate }) => rate("update_bytes_total"), print: bytes },
  {
    title: "Mean time to store",
    read: ({ rate }) => (1000 * rate("store_seconds_sum")) / (rate("store_seconds_count") || 1),
    print: (value) => `${plain(value)} ms`,
  },
  { title: "Rejected per second", read: ({ rate }) => rate("updates_refused_total") },
  { title: "Storage failures", read: ({ now }) => now("store_failures_total") },
  { title: "Objects nearly full", read: ({ now }) => now("objects_nearly_full") },
  { title: "Files", read: ({ now }) => now("files"), needs: "files" },
  { title: "Size of files", read: ({ now }) => now("file_bytes"), print: bytes, needs: "files" },
  { title: "Hubs in the cluster", read: ({ now }) => now("cluster_hubs"), needs: "cluster_hubs" },
  {
    title: "Forwarded per second",
    read: ({ rate }) => rate("cluster_forwarded_messages_total"),
    needs: "cluster_hubs",
  },
];

class Chart {
  readonly element: HTMLElement;
  private readonly value = h("dd", {}, "–");
  private readonly peak = h("dd", { class: "peak" });
  private readonly line = new Sparkline(200, 40);
  private highest = 0;

  constructor(readonly figure: Figure) {
    this.element = h(
      "div",
      { class: "chart" },
      h("dt", {}, figure.title),
      this.value,
      this.peak,
      h("dd", { class: "plot" }, this.line.element),
    );
  }

  show(reading: Reading): void {
    const { read, print = plain } = this.figure;
    const value = read(reading);
    if (Number.isNaN(value)) return;
    this.highest = Math.max(this.highest, value);
    this.value.textContent = print(value);
    this.peak.textContent = `peak ${print(this.highest)}`;
    this.line.push(value);
  }
}

export async function fetchSample(hub: Hub): Promise<Sample> {
  const response = await fetch(new URL("metrics", hub.httpUrl), { cache: "no-store" });
  if (!response.ok) throw new Error(`/metrics answered with status ${response.status}. A proxy may block it.`);
  const lines = (await response.text()).matchAll(/^syncline_(\w+) (\S+)$/gm);
  return new Map(Array.from(lines, ([, name, value]) => [name!, Number(value)]));
}

/** Samples from now on, also while the element is not shown. */
export function metricsCharts(hub: Hub): HTMLElement {
  const element = h("div", {}, loading("Loading metrics…"));
  const charts = FIGURES.map((figure) => new Chart(figure));
  const grid = h("dl", { class: "charts" }, ...charts.map((chart) => chart.element));
  let previous = { sample: new Map() as Sample, time: 0 };

  const update = async (): Promise<void> => {
    if (!hub.connected) return;
    try {
      const sample = await fetchSample(hub);
      const time = performance.now();
      const now = (name: string): number => sample.get(name) ?? NaN;
      // A counter falls when the hub restarts.
      const rate = (name: string): number =>
        (1000 * Math.max(0, now(name) - (previous.sample.get(name) ?? NaN))) / (time - previous.time);
      for (const chart of charts) {
        chart.element.hidden = chart.figure.needs !== undefined && !sample.has(chart.figure.needs);
        chart.show({ now, rate });
      }
      previous = { sample, time };
      if (grid.parentNode !== element) element.replaceChildren(grid);
    } catch (error) {
      if (!element.querySelector("[role=alert]")) element.replaceChildren(failure("No metrics", error));
    }
  };
  void poll(update, SAMPLE_MS);
  return element;
}
