// The tab "Data": the live tree with its edit commands, and the recent changes.
import * as Y from "yjs";
import { h } from "../../dom";
import { EditDialogs } from "../content/edit_dialogs";
import { additionTo, sourceOf } from "../content/edits";
import { LiveContent } from "../content/live_content";
import { isPlainContainer, locationOf, printLocation } from "../content/nodes";
import type { TreeNode } from "../content/nodes";
import { TreeView } from "../content/tree_view";
import { link, listRoute, navigate } from "../route";
import { throttled } from "../schedule";
import { clip } from "../text";
import { button } from "../widgets/form";
import { failure } from "../widgets/notice";
import { changesPane } from "./changes";
import type { Panel } from "./panel";

const REDRAW_MS = 60;

const RIGHTS = { all: "", none: "Read-only", paths: "Some paths are read-only" };

/** The last tree of each object, so that its open nodes survive a visit to another tab. */
const views = new WeakMap<LiveContent, ContentPane>();

class ContentPane {
  readonly element: HTMLElement;
  private readonly tree = new TreeView({
    label: "Content",
    onOpen: (node) => this.open(node),
    onKey: (key, node) => this.onKey(key, node),
    onSelect: (node) => this.select(node),
  });
  private readonly edit = this.command("Edit", "Enter", (node) => this.dialogs.edit(node));
  private readonly add = this.command("Add", "+", (node) => this.dialogs.add(node));
  private readonly remove = this.command("Remove", "Delete", (node) => this.dialogs.remove(node));
  private readonly path = h("code");
  private readonly rights = h("span", { class: "tag" });

  constructor(
    private readonly live: LiveContent,
    private readonly dialogs: EditDialogs,
  ) {
    const why = button(
      "Check access",
      () => navigate({ tab: "access", ...(this.tree.selected && locationOf(this.tree.selected)) }),
      { class: "quiet" },
    );
    const toolbar = h("div", { class: "toolbar" }, this.tree.filter, this.edit, this.add, this.remove);
    this.element = h(
      "section",
      { class: "fill", "aria-label": "Content" },
      toolbar,
      this.tree.element,
      h("footer", { class: "path" }, this.path, this.rights, why),
    );
  }

  refresh(): void {
    this.tree.show(this.live.doc);
    this.rights.textContent = RIGHTS[this.live.object.mayWrite];
  }

  private command(label: string, key: string, run: (node: TreeNode) => void): HTMLButtonElement {
    return button(label, () => this.tree.selected && run(this.tree.selected), { title: `${label} (${key})` });
  }

  private select(node: TreeNode | undefined): void {
    this.path.textContent = node ? clip(printLocation(locationOf(node)), 300) : "";
    this.edit.disabled = !node || !(isPlainContainer(node.value) || sourceOf(node.value));
    this.add.disabled = !node || !additionTo(node.value);
    this.remove.disabled = !node?.parent;
  }

  private open(node: TreeNode): boolean {
    if (node.value instanceof Y.Doc) location.hash = link({ ...listRoute(), object: node.value.guid });
    else if (sourceOf(node.value)) this.dialogs.edit(node);
    else return false;
    return true;
  }

  private onKey(key: string, node: TreeNode): boolean {
    if (key === "+" || key === "Insert") this.dialogs.add(node);
    else if (key === "Delete" || key === "Backspace") this.dialogs.remove(node);
    else return false;
    return true;
  }
}

export const dataPanel: Panel = ({ hub, live, signal }) => {
  if (!(live instanceof LiveContent)) return failure("You may not subscribe to this object", live);
  const view = views.get(live) ?? new ContentPane(live, new EditDialogs(hub, live));
  views.set(live, view);
  const refresh = throttled(() => signal.aborted || view.refresh(), REDRAW_MS);
  live.onChange(refresh, signal);
  live.on("access", refresh, signal);
  view.refresh();
  return h("div", { class: "split" }, view.element, changesPane(live, signal));
};
