// A document as an ARIA tree with a filter. Only the rows in view exist as elements.
import * as Y from "yjs";
import { h } from "../../dom";
import { clip } from "../text";
import { notice } from "../widgets/notice";
import { VirtualList } from "../widgets/virtual_list";
import { childrenOf, hasChildren, isShared, kindOf, plainText, rootsOf, Run, RUN_LENGTH } from "./nodes";
import type { TreeNode } from "./nodes";
import { preview, tagOf, typeLabel } from "./preview";

/** Browsers limit the height of an element. The filter finds the nodes beyond. */
const ROWS_MAX = 400_000;
/** A map or list below a root starts open if it and its root have at most this many children. */
const OPEN_SIZE = 24;
const FILTER_PAUSE_MS = 150;
const ID_LENGTH = 6;

interface Row {
  node: TreeNode;
  level: number;
  position: number;
  siblings: number;
  open: boolean;
}

export interface TreeOptions {
  label: string;
  /** Enter or a double click. Returns false to open or close the node instead. */
  onOpen(node: TreeNode): boolean;
  /** Returns whether it handled the key. */
  onKey?(key: string, node: TreeNode): boolean;
  onSelect?(node: TreeNode | undefined): void;
}

function startsOpen({ value }: TreeNode, level: number, siblings: number): boolean {
  if (level === 1) return true;
  if (level > 2 || siblings > OPEN_SIZE || !isShared(value)) return false;
  return ["map", "list"].includes(kindOf(value)) && value._length + value._map.size <= OPEN_SIZE;
}

/** Whether the node's own key or value contains `filter`, which is in lower case. */
function matches({ key, value }: TreeNode, filter: string): boolean {
  if (typeof key === "string" && key.toLowerCase().includes(filter)) return true;
  if (value instanceof Run) return value.text.toLowerCase().includes(filter);
  const own =
    typeof value !== "object"
      ? String(value)
      : hasChildren(value)
        ? tagOf(value)
        : (plainText(value, RUN_LENGTH) ?? tagOf(value));
  return own.toLowerCase().includes(filter);
}

function keyLabel({ key, value, line, parent, ordered }: TreeNode): string {
  if (ordered) return ordered.index;
  if (value instanceof Run) return line === undefined ? "" : String(line);
  const isAttribute = typeof key === "string" && isShared(parent?.value) && kindOf(parent.value) !== "map";
  return (isAttribute ? "@" : "") + (key === "" ? '""' : clip(String(key), 200));
}

/** The IDs that one client makes differ only at their ends. */
function idLabel(id: string): string {
  const letters = [...id];
  return `ID ${letters.length > ID_LENGTH ? "…" : ""}${letters.slice(-ID_LENGTH).join("")}`;
}

/** The nodes of a `Tree` are members of one map, so their depth adds to their level. */
function outlineDepth({ ordered, parent }: TreeNode): number {
  return (ordered?.depth ?? 0) + (parent ? outlineDepth(parent) : 0);
}

function valueClass(value: unknown): string {
  if (value instanceof Run) return "run";
  if (typeof value === "string" || (value instanceof Y.Text && !hasChildren(value))) return "string";
  return typeof value === "object" && value !== null ? "summary" : "literal";
}

export class TreeView {
  readonly element: HTMLElement;
  readonly filter = h("input", {
    type: "search",
    placeholder: "Filter",
    "aria-label": "Filter keys and values",
    spellcheck: "false",
    autocapitalize: "off",
  });
  private readonly message = h("div");
  private readonly list: VirtualList<Row>;
  /** The user's choices, by node ID. */
  private readonly opened = new Map<string, boolean>();
  private rows: Row[] = [];
  private doc = new Y.Doc();

  constructor(private readonly options: TreeOptions) {
    this.list = new VirtualList<Row>({
      role: "tree",
      label: options.label,
      keyOf: ({ node }) => node.id,
      render: (row, _index, active) => this.render(row, active),
      onClick: (row, event) => this.onClick(row, event),
      onKey: ({ key }, row) => this.onKey(key, row),
      onActive: (row) => options.onSelect?.(row?.node),
      onRedrawn: (row, before) => {
        if (before === row.dataset.content || matchMedia("(prefers-reduced-motion)").matches) return;
        row.querySelector(".value")?.animate({ backgroundColor: ["var(--flash)", "transparent"] }, 900);
      },
    });
    this.element = h("div", { class: "tree fill" }, this.message, this.list.element);
    let typing: ReturnType<typeof setTimeout> | undefined;
    this.filter.addEventListener("input", () => {
      clearTimeout(typing);
      typing = setTimeout(() => {
        this.show(this.doc);
        // The user may have selected a row during the pause.
        if (document.activeElement === this.filter) this.list.activate(0);
      }, FILTER_PAUSE_MS);
    });
  }

  get selected(): TreeNode | undefined {
    return this.list.active?.node;
  }

  /** Shows the document as it is now. Open nodes and the selection carry over from the last one. */
  show(doc: Y.Doc): void {
    this.doc = doc;
    this.rows = [];
    const filter = this.filter.value.trim().toLowerCase();
    this.addRows(rootsOf(doc), 1, filter);
    this.list.element.hidden = this.rows.length === 0;
    this.list.show(this.rows);
    if (this.rows.length >= ROWS_MAX)
      this.message.replaceChildren(notice("Not all rows are shown", "Close some nodes, or use the filter."));
    else if (this.rows.length > 0) this.message.replaceChildren();
    else
      this.message.replaceChildren(
        filter
          ? notice("No matches", "No key or value contains this text.")
          : notice("Empty", "The object has no content."),
      );
  }

  private addRows(nodes: TreeNode[], level: number, filter: string): void {
    const { rows } = this;
    for (let at = 0; at < nodes.length && rows.length < ROWS_MAX; at++) {
      const node = nodes[at]!;
      const row = { node, level, position: at + 1, siblings: nodes.length, open: false };
      const length = rows.push(row);
      const isBranch = typeof node.value === "object" && hasChildren(node.value);
      if (filter && !matches(node, filter)) {
        // It stays only as the ancestor of a match.
        row.open = true;
        if (isBranch) this.addRows(childrenOf(node), level + 1, filter);
        if (rows.length === length) rows.pop();
      } else if (isBranch && (this.opened.get(node.id) ?? startsOpen(node, level, nodes.length))) {
        row.open = true;
        this.addRows(childrenOf(node), level + 1, "");
      }
    }
  }

  private render({ node, level, position, siblings, open }: Row, active: boolean): HTMLElement {
    const { value, ordered } = node;
    const shown = ordered ? ordered.value : value;
    const text = preview(shown);
    const tag = tagOf(value);
    return h(
      "div",
      {
        role: "treeitem",
        "aria-level": level,
        "aria-posinset": position,
        "aria-setsize": siblings,
        "aria-selected": String(active),
        "aria-expanded": hasChildren(value) && String(open),
        "data-content": text,
        style: `--level: ${level - 1 + outlineDepth(node)}`,
      },
      h("span", { class: "twisty", "aria-hidden": "true" }),
      h("span", { class: ordered || typeof node.key === "number" ? "index" : "key" }, keyLabel(node)),
      tag && h("span", { class: "element" }, tag),
      h(
        "span",
        { class: `value ${valueClass(shown)}` },
        open && (level === 1 || !(value instanceof Y.XmlText)) ? "" : text,
      ),
      h("span", { class: "type" }, ordered ? idLabel(String(node.key)) : tag ? "" : typeLabel(value)),
    );
  }

  private setOpen({ node }: Row, open: boolean): void {
    if (!hasChildren(node.value)) return;
    this.opened.set(node.id, open);
    this.show(this.doc);
  }

  private onClick(row: Row, event: MouseEvent): void {
    if ((event.target as Element).matches(".twisty")) this.setOpen(row, !row.open);
    else if (event.detail === 2) this.onKey("Enter", row);
  }

  private onKey(key: string, row: Row): boolean {
    const { node, open } = row;
    if (key === "ArrowRight" && open) this.list.activate(this.rows.indexOf(row) + 1);
    else if (key === "ArrowLeft" && !open)
      this.list.activate(this.rows.findIndex((other) => other.node === (node.parent ?? node)));
    else if (key === "ArrowRight" || key === "ArrowLeft" || key === " ") this.setOpen(row, !open);
    else if (key !== "Enter") return this.options.onKey?.(key, node) ?? false;
    else if (!this.options.onOpen(node)) this.setOpen(row, !open);
    return true;
  }
}
