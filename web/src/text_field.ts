// A line of live text: those who type in it at once keep each other's letters.
import { rewrite } from "@syncline/client";
import type { Content } from "@syncline/client";
import * as Y from "yjs";
import { h } from "./dom";
import { isText, reading } from "./live";

/** Makes a change of the board's tree; not while there is none, nor against its rules. Says whether. `view()` gives the board's view. */
export type Write = (change: (data: Y.Map<any>, view: () => Content) => void) => boolean;

/** Letters of a line that is typed or pasted: browsers take seconds to draw a line of megabytes. */
export const LENGTH_MAX = 1000;

export class TextField {
  readonly element: HTMLInputElement;
  private text: Y.Text | null = null;
  private live: (() => Y.Text) | null = null;

  constructor(attributes: Record<string, string | boolean>, write: Write) {
    this.element = h("input", {
      ...attributes,
      type: "text",
      autocomplete: "off",
      maxlength: LENGTH_MAX,
      oninput: () => write(() => this.typed()),
    });
  }

  /** Shows a value from now on. `live` gives its live text, or makes it of a plain one once somebody types. */
  show(value: unknown, live: (() => Y.Text) | null): void {
    this.live = live;
    const text = value instanceof Y.Text ? value : null;
    if (text !== this.text) {
      this.text?.unobserve(this.changed);
      text?.observe(this.changed);
      this.text = text;
    }
    this.element.readOnly = !isText(value);
    const shown = reading(value);
    if (this.element.value !== shown) this.element.value = shown;
  }

  private typed(): void {
    const { value, selectionEnd } = this.element;
    if (this.live) rewrite(this.live(), value, selectionEnd ?? undefined);
  }

  /** Others' changes: the cursor stays between the letters where it was. */
  private readonly changed = ({ target, delta }: Y.YTextEvent): void => {
    const { element } = this;
    if (element.value === String(target)) return;
    let start = element.selectionStart ?? 0;
    let end = element.selectionEnd ?? 0;
    let at = 0;
    for (const { retain = 0, insert = "", delete: removed = 0 } of delta) {
      at += retain;
      const { length } = String(insert);
      const moved = (cursor: number): number => (cursor <= at ? cursor : Math.max(at, cursor - removed) + length);
      [start, end] = [moved(start), moved(end)];
      at += length;
    }
    element.value = String(target);
    if (document.activeElement === element) element.setSelectionRange(start, end, element.selectionDirection ?? "none");
  };
}
