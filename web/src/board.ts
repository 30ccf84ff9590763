// "Shared board": a title, steps and notes that every page and program edits at once.
import { SynclineError } from "@syncline/client";
import type { DataObject, Syncer } from "@syncline/client";
import * as Y from "yjs";
import { h } from "./dom";
import { Editor } from "./editor";
import { short } from "./format";
import { mayWriteAll, textAt } from "./live";
import { BOARD, follow } from "./objects";
import { StepList } from "./steps";
import { TextField } from "./text_field";
import type { Write } from "./text_field";

export class Board {
  private readonly write: Write = (change) => this.attempt(change);
  private readonly title = new TextField({ id: "board-title-input" }, this.write);
  private readonly steps = new StepList(this.write);
  private readonly editor = new Editor("notes", this.write);
  private readonly fields = h(
    "fieldset",
    { disabled: true },
    h("div", { class: "field" }, h("label", { for: "board-title-input" }, "Title"), this.title.element),
    this.steps.element,
  );
  private readonly facts = h("p", { class: "facts" }, "waiting for the object");
  private readonly saved = h("span", { class: "saved", role: "status" });
  private object: DataObject | null = null;
  private readonly look: () => Promise<void>;

  constructor(
    into: HTMLElement,
    private readonly syncer: Syncer,
    hub: string,
    private readonly peersChanged: (count: number) => void,
  ) {
    into.append(
      h("header", {}, h("div", {}, h("h2", { id: "board-title" }, "Shared board"), this.facts), this.saved),
      this.fields,
      h("div", { class: "field" }, h("span", { class: "label", id: "notes-label" }, "Notes"), this.editor.element),
      terminalHint(hub),
    );
    this.look = follow(
      syncer,
      BOARD,
      (object) => this.follow(object),
      (error) => this.missing(error.code === 404 || error.code === 410, error.message),
    );
  }

  private follow(object: DataObject): void {
    this.object = object;
    object.on("access", () => this.showAccess());
    object.on("changed", () => this.show());
    object.on("pending", () => this.showPending());
    object.on("synced", () => this.showPending());
    object.on("rebuilt", () => this.bind());
    object.on("rejected", ({ error }) => this.facts.replaceChildren(`Undone: ${error.message}.`));
    this.showAccess();
    this.bind();
  }

  private attempt(change: Parameters<Write>[0]): boolean {
    const { object } = this;
    try {
      object?.transact((data) => change(data, () => object.value));
      return object !== null;
    } catch (error) {
      if (!(error instanceof SynclineError) || error.code !== 403) throw error;
      this.facts.replaceChildren(`Undone: ${error.message}.`);
      // The field still shows what was typed; its handler ends first.
      queueMicrotask(() => this.show());
      return false;
    }
  }

  /** Takes the object's document into use; it is another one after a refusal. */
  private bind(): void {
    const { object } = this;
    if (!object) return;
    const { awareness } = object;
    awareness.setLocalState({ user: userOf(this.syncer.identity) });
    const count = (): void => this.peersChanged(awareness.getStates().size);
    awareness.on("change", count);
    count();
    this.show();
  }

  private showAccess(): void {
    const { object } = this;
    if (!object) return;
    const { access, mayWrite } = object;
    const words =
      mayWrite === "none"
        ? " is not yours to write: this is a live copy."
        : access === "open"
          ? " is open: everybody writes."
          : " is written by those whom its rules allow.";
    this.facts.replaceChildren(h("code", {}, object.url), words);
    this.show();
  }

  private show(): void {
    const { object } = this;
    if (!object) return;
    const { data, awareness } = object;
    const mayWrite = object.mayWrite !== "none";
    this.fields.disabled = !mayWrite;
    mayWriteAll(data.doc!, object.mayWrite === "all");
    this.title.show(data.get("title"), () => textAt(data, "title"));
    this.steps.show(data.get("steps"), progress(object.value.progress));
    this.editor.show(data.get("notes"), awareness, mayWrite);
    this.showPending();
  }

  private showPending(): void {
    const pending = this.object?.pending ?? 0;
    this.saved.textContent = !this.object ? "" : pending === 0 ? "stored" : `${pending} not stored yet`;
    this.saved.classList.toggle("pending", pending > 0);
    // Only while it is needed: some browsers keep no page for "back" that listens to it.
    if (pending > 0) window.addEventListener("beforeunload", warn);
    else window.removeEventListener("beforeunload", warn);
  }

  private missing(absent: boolean, message: string): void {
    this.object = null;
    this.fields.disabled = true;
    this.title.show(undefined, null);
    this.steps.show(undefined, "");
    this.editor.show(undefined, null, false);
    this.showPending();
    this.facts.replaceChildren(absent ? "This hub has no board yet. " : message);
    if (absent) {
      const create = h("button", { type: "button", onclick: () => void this.create() }, "Create it");
      this.facts.append(create);
    }
  }

  private async create(): Promise<void> {
    const initial = { title: new Y.Text("Our plan"), steps: [], notes: new Y.Text() };
    await this.syncer.open(BOARD, { initial, access: "open" }).catch(() => {}); // look() shows the error
    await this.look();
  }
}

/** Has the browser ask whether to leave the page. */
function warn(event: BeforeUnloadEvent): void {
  event.preventDefault();
}

/** How the others see somebody: a name, and its colour, the same everywhere. */
function userOf(identity: string): { name: string; color: string; colorLight: string } {
  const name = short(identity);
  const hue = [...name].reduce((sum, letter) => (sum * 31 + letter.charCodeAt(0)) % 360, 7);
  return { name, color: `hsl(${hue} 60% 42%)`, colorLight: `hsl(${hue} 60% 50% / 25%)` };
}

/** The native hyperty counts the steps: its answer to each change. */
function progress(value: unknown): string {
  const { done, total } = Object(value);
  return typeof done === "number" && typeof total === "number" ? `${done} of ${total} done` : "";
}

/** How to change the same object from a terminal of the hub's machine. */
function terminalHint(hub: string): HTMLElement {
  const where = hub === "ws://127.0.0.1:4455" ? "" : `SYNCLINE_HUB=${hub} `;
  const command = h("code", { tabindex: 0 });
  void programName().then((program) => command.append(`${where}${program} set ${BOARD} /title '"From the terminal"'`));
  const copy = h(
    "button",
    {
      type: "button",
      class: "quiet",
      onclick: () => void navigator.clipboard.writeText(command.textContent ?? "").then(() => (copy.textContent = "Copied")),
    },
    "Copy",
  );
  return h(
    "div",
    { class: "terminal" },
    h("span", {}, "From a terminal:"),
    command,
    copy,
  );
}

/** How a shell calls the command that serves this page. */
async function programName(): Promise<string> {
  const answer = await fetch("/program").catch(() => null);
  return answer?.ok ? answer.text() : "syncline";
}
