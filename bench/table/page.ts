// The jobs that run in a page. Each prepares a round, and returns the work to measure.
import { OrderedList, Syncer } from "@syncline/client";
import { useInput, useValue } from "@syncline/client/react";
import { createElement as h } from "react";
import type { FunctionComponent, ReactNode } from "react";
import { flushSync } from "react-dom";
import { createRoot } from "react-dom/client";

const COLUMNS = ["name", "city", "note"] as const;
type Column = (typeof COLUMNS)[number];
type Item = Record<Column, string> & { quantity: number };
type Cell = FunctionComponent<{ item: Item; column: Column }>;

const syncer = new Syncer({ url: import.meta.env.VITE_HUB, identity: "hyperty://bench/ann" });
const table = await syncer.open("table", { initial: { rows: {} } });
const live = new OrderedList<Item>(table.value.rows);
for (let n = 0; n < 2000; n++) live.push({ name: `Item ${n}`, city: "Oslo", note: "none", quantity: (n * 37) % 1000 });
await table.flush();

const root = createRoot(document.getElementById("root")!);
const render = (element: ReactNode): void => flushSync(() => root.render(element));

function mounting(cell: Cell): () => void {
  render(null);
  const items = live.values().slice(0, 500);
  const row = (item: Item) => h("tr", null, ...COLUMNS.map((column) => h("td", null, h(cell, { item, column }))));
  return () => render(h("table", null, h("tbody", null, ...items.map(row))));
}

/** Each round gets a new snapshot, as after a keystroke. */
async function sorting(source: "snapshot" | "view"): Promise<() => void> {
  live.at(0).quantity++;
  await table.flush();
  let snapshot = {};
  render(h(() => ((snapshot = useValue(table.value.rows)), null)));
  return () => {
    const rows = new OrderedList<Item>(source === "view" ? table.value.rows : snapshot);
    rows.ids().sort((a, b) => rows.at(a).quantity - rows.at(b).quantity);
  };
}

export const jobs = {
  bound: () => mounting(({ item, column }) => h("input", { ref: useInput(item, column) })),
  unbound: () => mounting(({ item, column }) => h("input", { defaultValue: item[column] })),
  snapshot: () => sorting("snapshot"),
  view: () => sorting("view"),
};
