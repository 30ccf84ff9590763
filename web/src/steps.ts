// The board's list of steps: {text, done}, the text a live one. A plain text is a step, too, as `syncline set` and
// programs write it; it stays one for them until somebody ticks it here.
import { toShared } from "@syncline/client";
import * as Y from "yjs";
import { h } from "./dom";
import { elementsOf, indexOf, isText, listAt, reading, replace, textAt } from "./live";
import type { Element } from "./live";
import { LENGTH_MAX, TextField } from "./text_field";
import type { Write } from "./text_field";

interface Row {
  step: Element;
  element: HTMLLIElement;
  done: HTMLInputElement;
  text: TextField;
}

export class StepList {
  private rows: Row[] = [];
  private readonly list = h("ul", { class: "steps", "aria-label": "Steps" });
  private readonly empty = h("p", { class: "empty" }, "No steps yet.");
  private readonly text = h("input", {
    type: "text",
    placeholder: "Add a step",
    "aria-label": "New step",
    autocomplete: "off",
    maxlength: LENGTH_MAX,
  });
  private readonly progress = h("span", { title: "counted by the native side" });
  readonly element = h(
    "div",
    { class: "field" },
    h("span", { class: "label split" }, "Steps", this.progress),
    this.list,
    this.empty,
    h(
      "form",
      { class: "add", onsubmit: (event) => this.add(event) },
      this.text,
      h("button", { type: "submit" }, "Add"),
    ),
  );
  private steps: Y.Array<unknown> | null = null;

  constructor(private readonly write: Write) {}

  /** `value` is the member "steps"; anything but a list is shown as none. */
  show(value: unknown, progress: string): void {
    this.progress.textContent = progress;
    this.steps = value instanceof Y.Array ? value : null;
    const elements = this.steps ? elementsOf(this.steps) : [];
    const steps = elements.filter(({ value: step }) => step instanceof Y.Map || isText(step));
    const before = this.rows;
    const ids = new Set(steps.map(({ id }) => id));
    const known = new Map(before.map((row) => [row.step.id, row]));
    this.rows = steps.map((step, index) => {
      // What took the place of another keeps its row: whoever types in it goes on.
      const replaced = before[index] && !ids.has(before[index].step.id) ? before[index] : null;
      const row = known.get(step.id) ?? replaced ?? this.make(step);
      row.step = step;
      return row;
    });
    for (const row of before) if (!this.rows.includes(row)) row.element.remove();
    this.rows.forEach((row, index) => {
      this.fill(row);
      // Moving an element takes its focus; rows that are in place stay.
      if (this.list.children[index] !== row.element) {
        this.list.insertBefore(row.element, this.list.children[index] ?? null);
      }
    });
    this.empty.hidden = steps.length > 0;
  }

  private fill({ step, element, done, text }: Row): void {
    const { value } = step;
    if (value instanceof Y.Map) text.show(value.get("text"), () => textAt(value, "text"));
    else text.show(value, () => (value instanceof Y.Text ? value : this.remake(step, new Y.Text(reading(value)))));
    done.checked = value instanceof Y.Map && value.get("done") === true;
    done.setAttribute("aria-label", `Done: ${text.element.value}`);
    element.classList.toggle("done", done.checked);
  }

  private make(step: Element): Row {
    const done = h("input", { type: "checkbox", onchange: () => this.tick(row.step, done.checked) });
    const text = new TextField({ "aria-label": "Step" }, this.write);
    const remove = h(
      "button",
      {
        type: "button",
        class: "quiet",
        "aria-label": "Remove step",
        title: "Remove",
        onclick: () => this.write((_, view) => this.steps && view().steps.splice(indexOf(this.steps, row.step), 1)),
      },
      "×",
    );
    const row: Row = { step, element: h("li", {}, done, text.element, remove), done, text };
    return row;
  }

  private tick(step: Element, done: boolean): void {
    this.write((_, view) => {
      if (!this.steps) return;
      const index = indexOf(this.steps, step);
      if (!(step.value instanceof Y.Map)) this.remake(step, toShared(newStep(reading(step.value))) as Y.Map<unknown>);
      view().steps[index].done = done;
    });
  }

  private remake<T extends Y.Text | Y.Map<any>>(step: Element, made: T): T {
    return this.steps ? replace(this.steps, step, made) : made;
  }

  private add(event: SubmitEvent): void {
    event.preventDefault();
    const text = this.text.value.trim();
    if (text === "") return;
    this.text.value = "";
    this.write((data, view) => {
      listAt(data, "steps"); // tabs that create the list at the same time create the same one
      view().steps.push(newStep(text));
    });
  }
}

function newStep(text: string): { text: Y.Text; done: boolean } {
  return { text: new Y.Text(text), done: false };
}
