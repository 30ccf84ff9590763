// The objects that the caller may read. The hub searches and sorts; pages are fetched as the list scrolls.
import type { Entry as Listed } from "@syncline/client";
import { h } from "../dom";
import type { Hub } from "./hub";
import { ListControls } from "./list_controls";
import { link, listRoute, onRoute, remember, route } from "./route";
import { poll, serialized } from "./schedule";
import { count, objectName } from "./text";
import { failure, notice } from "./widgets/notice";
import { VirtualList } from "./widgets/virtual_list";

const PAGE = 200;
/** The largest window of a query. */
const QUERY_MAX = 10_000;
const TYPING_PAUSE_MS = 150;
const REFRESH_MS = 4000;
/** A list that took longer is not refreshed automatically, to spare the hub. */
const CHEAP_MS = 200;

type Entry = Listed & { excerpt?: string };

export class ObjectList {
  private readonly search = h("input", {
    type: "search",
    placeholder: "Search objects",
    "aria-label": "Search objects",
    "aria-keyshortcuts": "/",
    spellcheck: "false",
    autocapitalize: "off",
  });
  private readonly controls = new ListControls(() => this.refresh());
  private readonly message = h("div");
  private readonly status = h("span", { role: "status" }, "Loading…");
  private readonly list = new VirtualList<Entry>({
    role: "listbox",
    label: "Objects",
    keyOf: ({ url }) => url,
    render: (entry, index) => this.row(entry, index),
    onClick: ({ url }) => this.open(url),
    onKey: (event, { url }) => event.key === "Enter" && this.open(url),
    onNearEnd: () => this.loadMore(),
  });
  private readonly load = serialized(() => this.fetchPage());
  private entries: Entry[] = [];
  private complete = true;
  /** The next fetch starts from the first object. */
  private stale = true;
  /** The entries whose end has come into view. */
  private exhausted: Entry[] | null = null;
  private cheap = false;
  /** The controls' key of what is shown. */
  private key = "";
  /** Of all matches; null for a plain list. */
  private total: number | null = null;

  constructor(
    private readonly hub: Hub,
    parent: HTMLElement,
  ) {
    const refresh = h("button", { type: "button", class: "quiet", onclick: () => this.refresh() }, "Refresh");
    parent.append(
      h("div", { class: "search" }, this.search, h("kbd", { "aria-hidden": "true" }, "/")),
      this.controls.element,
      this.message,
      this.list.element,
      h("footer", {}, this.status, refresh),
    );
    this.listenToKeys();
    onRoute(() => {
      this.search.value = route().q;
      this.controls.show(route());
      if (this.controls.keyOf(this.search.value) !== this.key) this.refresh();
      this.list.draw();
    });
    hub.onReconnect(() => this.refresh());
    void poll(
      async () => void (hub.connected && this.cheap && this.entries.length <= PAGE && this.refresh()),
      REFRESH_MS,
    );
  }

  refresh(): void {
    this.stale = true;
    this.load();
  }

  private loadMore(): void {
    if (this.complete || this.exhausted === this.entries) return;
    this.exhausted = this.entries;
    this.load();
  }

  private listenToKeys(): void {
    let typing: ReturnType<typeof setTimeout> | undefined;
    this.search.addEventListener("input", () => {
      remember({ q: this.search.value });
      clearTimeout(typing);
      typing = setTimeout(() => this.refresh(), TYPING_PAUSE_MS);
    });
    this.search.addEventListener("keydown", (event) => {
      if (event.key !== "ArrowDown" && event.key !== "Enter") return;
      event.preventDefault();
      this.list.element.focus();
    });
    window.addEventListener("keydown", (event) => {
      const isTyping = (event.target as Element).closest("input, textarea, select, dialog");
      if (event.key !== "/" || isTyping || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      this.search.focus();
      this.search.select();
    });
  }

  private open(object: string): true {
    location.hash = link({ ...listRoute(), object, tab: route().tab });
    return true;
  }

  private async fetchPage(): Promise<void> {
    const key = this.controls.keyOf(this.search.value);
    const isNew = key !== this.key;
    const kept = this.stale || isNew ? [] : this.entries;
    if (kept.length > 0 && kept !== this.exhausted) return;
    this.stale = false;
    if (isNew) this.status.textContent = "Searching…";
    const start = performance.now();
    try {
      const entries = await this.fetchBehind(kept);
      this.cheap = performance.now() - start < CHEAP_MS;
      this.key = key;
      this.show(entries);
      if (isNew) this.list.activate(0);
    } catch (error) {
      this.complete = true;
      [this.key, this.total] = ["", null];
      this.show([]);
      this.message.replaceChildren(failure("Cannot list objects", error, () => this.refresh()));
    }
  }

  /** Returns `kept` and the next page. */
  private async fetchBehind(kept: Entry[]): Promise<Entry[]> {
    const { glob, query } = this.controls.listOf(this.search.value);
    if (!query) {
      const page = await this.hub.syncer.list(glob, { after: kept.at(-1)?.url ?? "", limit: PAGE });
      [this.complete, this.total] = [page.length < PAGE, null];
      return [...kept, ...page];
    }
    const limit = Math.min(Math.max(PAGE, 2 * kept.length), QUERY_MAX);
    const { entries, more, total } = await this.hub.syncer.readList(glob, { ...query, limit, count: true });
    [this.complete, this.total] = [!more || limit === QUERY_MAX, total];
    return [...entries];
  }

  private show(entries: Entry[]): void {
    this.entries = entries;
    this.list.element.hidden = entries.length === 0;
    this.list.show(entries);
    const objects = count(this.total ?? entries.length, "object");
    const status = this.complete || this.total !== null ? objects : `First ${objects}`;
    if (this.status.textContent !== status) this.status.textContent = status;
    if (entries.length > 0) return this.message.replaceChildren();
    this.message.replaceChildren(
      this.search.value.trim() === ""
        ? notice("No objects", "Objects that you may read appear here once a client creates them.")
        : notice("No matches", this.controls.hint),
    );
  }

  private row({ url, about, excerpt }: Entry, index: number): HTMLElement {
    const { access } = about as { access: unknown };
    const { object } = route();
    const name = objectName(url);
    const folder = name.slice(0, name.lastIndexOf("/") + 1);
    return h(
      "div",
      {
        role: "option",
        title: excerpt ? `${url}\n${excerpt}` : url,
        "aria-selected": String(object === url || object === name),
        "aria-posinset": index + 1,
        "aria-setsize": this.total ?? (this.complete ? this.entries.length : -1),
      },
      h("span", { class: "name" }, h("span", { class: "folder" }, folder), h("span", {}, name.slice(folder.length))),
      excerpt
        ? h("span", { class: "excerpt" }, excerpt)
        : h("span", { class: "tag" }, typeof access === "string" ? access : "rules"),
    );
  }
}
