// The shared content, its sample rows, and each user's own sorting and filtering.
import { OrderedList } from "@syncline/client";
import type { DataObject, OrderedEntries } from "@syncline/client";

export const COLUMNS = ["name", "city", "note"] as const;
export type Column = (typeof COLUMNS)[number];
export type Item = Record<Column, string>;
export type Rows = OrderedList<Item>;
export type Sort = { column: Column; direction: "ascending" | "descending" } | null;

export interface Stock {
  rows: OrderedEntries<Item>;
  hasSamples?: boolean;
}

const WOODS = ["Oak", "Ash", "Pine", "Birch", "Maple", "Cedar", "Elm"];
const CITIES = ["Oslo", "Lima", "Nara", "Graz", "Accra"];

/** The IDs are fixed, so two users who start at once get each row once. */
export function addSamples(object: DataObject<Stock>, count: number): void {
  if (object.value.hasSamples) return;
  const rows = new OrderedList(object.value.rows);
  const add = () => {
    object.value.hasSamples = true;
    for (let n = 0; n < count; n++) {
      const name = `${WOODS[n % WOODS.length]} ${n + 1}`;
      rows.insert(n, { name, city: CITIES[n % CITIES.length], note: "" }, `sample${n}`);
    }
  };
  object.transact(add, { undo: false });
}

const { compare } = new Intl.Collator(undefined, { numeric: true });

/**
 * Returns the function that picks the IDs to show. It writes nothing, so other users keep their order.
 * It reads each row once: as in a spreadsheet, editing a cell neither moves nor hides its row.
 */
export function arranger(rows: Rows, filter: string, sort: Sort): (ids: readonly string[]) => string[] {
  const seen = new Map<string, Item>();
  return (ids) => {
    for (const id of ids) if (!seen.has(id)) seen.set(id, { ...rows.at(id) });
    return arrange(seen, ids, filter, sort);
  };
}

function arrange(items: Map<string, Item>, ids: readonly string[], filter: string, sort: Sort): string[] {
  const wanted = filter.toLowerCase();
  const found = ids
    .map((id) => ({ id, item: items.get(id)! }))
    .filter(({ item }) => COLUMNS.some((column) => item[column].toLowerCase().includes(wanted)));
  if (sort) found.sort((a, b) => compare(a.item[sort.column], b.item[sort.column]));
  if (sort?.direction === "descending") found.reverse();
  return found.map(({ id }) => id);
}
