// The menus that say where the list of objects searches, and how it is sorted.
import type { WatchListOptions, Where } from "@syncline/client";
import { h } from "../dom";
import { remember } from "./route";
import type { Route } from "./route";

const PLACES = { "": "Names", content: "Content", where: "Filter" };
const ORDERS = { "": "By name", "-changed_ms": "Changed", "-created_ms": "Created" };

const HINTS: Record<string, string> = {
  "": "The search is case-sensitive, and covers the objects that you may read.",
  content: "Each word must begin a word in a text that you may read.",
  where: 'A filter is JSON, such as {"/status": "open"}. It tests the values that you may read.',
};

/** Text matches anywhere in a name, a URL matches as a prefix, and `*` matches anything. */
function globOf(search: string): string {
  const parts = search.trim().split(/\*+/);
  if (search.includes("://")) return `${parts.join("**")}**`;
  return ["", ...parts.filter(Boolean).map(encodeURIComponent), ""].join("**");
}

function whereOf(text: string): Where {
  try {
    return JSON.parse(text.trim() || "{}") as Where;
  } catch {
    throw new Error('A filter must be JSON, such as {"/status": "open"}.');
  }
}

function menu(label: string, choices: Record<string, string>): HTMLSelectElement {
  const options = Object.entries(choices).map(([value, text]) => h("option", { value }, text));
  return h("select", { "aria-label": label }, ...options);
}

export class ListControls {
  private readonly find = menu("How to search", PLACES);
  private readonly sort = menu("Order", ORDERS);
  readonly element = h("div", { class: "list-controls" }, this.find, this.sort);

  constructor(changed: () => void) {
    this.element.addEventListener("change", () => {
      remember({ find: this.find.value, sort: this.sort.value });
      changed();
    });
  }

  /** For a search without results. */
  get hint(): string {
    return HINTS[this.find.value] ?? "";
  }

  show({ find, sort }: Route): void {
    this.find.value = Object.hasOwn(PLACES, find) ? find : "";
    this.sort.value = Object.hasOwn(ORDERS, sort) ? sort : "";
  }

  /** Changes when `listOf` would give another list. */
  keyOf(text: string): string {
    return JSON.stringify([text.trim(), this.find.value, this.sort.value]);
  }

  /** A plain list has no `query`, and loads no object. Throws if a filter is not JSON. */
  listOf(text: string): { glob: string; query?: WatchListOptions } {
    const order = this.sort.value ? [this.sort.value] : [];
    if (this.find.value === "content") return { glob: "**", query: { search: text, order } };
    if (this.find.value === "where") return { glob: "**", query: { where: whereOf(text), order } };
    return order.length > 0 ? { glob: globOf(text), query: { order } } : { glob: globOf(text) };
  }
}
