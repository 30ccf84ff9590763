// An <input> or <textarea> that shows a stored string. All offsets count in that string, which may have
// line breaks that the element drops.
import { spliceOf } from "../document/difference.js";
import type { TextEdit } from "../document/words.js";

export type Range = [start: number, end: number];

/** What a binding uses of an `<input>` or a `<textarea>`. It needs no DOM types, which programs for Node lack. */
export interface TextElement extends EventTarget {
  value: string;
  scrollLeft: number;
  scrollTop: number;
  readonly localName: string;
  readonly readOnly: boolean;
  readonly form: EventTarget | null;
  readonly ownerDocument: EventTarget;
  readonly isConnected?: boolean;
  readonly selectionStart: number | null;
  readonly selectionEnd: number | null;
  readonly selectionDirection: "forward" | "backward" | "none" | null;
  getRootNode?(): EventTarget;
  setSelectionRange(start: number, end: number, direction?: "forward" | "backward" | "none"): void;
}

export class Field {
  private stored: string;
  private isNew = true;
  private readonly dropped: RegExp;

  constructor(private readonly element: TextElement) {
    this.stored = element.value;
    this.dropped = element.localName === "textarea" ? /\r/g : /[\r\n]/g;
  }

  get selection(): Range {
    return [
      this.storedOffset(this.element.selectionStart!),
      this.storedOffset(this.element.selectionEnd!),
    ];
  }

  /** Returns what the user has changed since the last call or `show`, or null. */
  takeEdit(): TextEdit | null {
    const { value, selectionEnd } = this.element;
    const before = this.visible(this.stored);
    if (value === before) return null;
    // The caret tells which of several equal characters is the new one.
    const { index, removed, inserted } = spliceOf(
      before,
      value,
      selectionEnd! - Math.max(0, value.length - before.length),
    );
    const [start, end] = [this.storedOffset(index), this.storedOffset(index + removed)];
    this.stored = this.stored.slice(0, start) + inserted + this.stored.slice(end);
    return { index: start, removed: end - start, inserted };
  }

  /** Leaves an element alone that already shows `stored`. */
  show(stored: string, selection: () => Range): void {
    const { element, isNew } = this;
    this.isNew = false;
    const value = this.visible((this.stored = stored));
    if (element.value === value) return;
    const { selectionDirection } = element;
    // Reading or setting the scroll position forces a layout.
    const scroll = !isNew &&
      this.mayBeScrolled && { scrollLeft: element.scrollLeft, scrollTop: element.scrollTop };
    const [start, end] = selection().map((offset) => this.visible(stored.slice(0, offset)).length);
    element.value = value;
    element.setSelectionRange(start!, end!, selectionDirection!);
    if (scroll) Object.assign(element, scroll);
  }

  /** An <input> scrolls with its caret, so only while it has the focus. */
  private get mayBeScrolled(): boolean {
    const { element } = this;
    const root = element.getRootNode?.() as { activeElement?: unknown } | undefined;
    return element.localName === "textarea" || root?.activeElement === element;
  }

  private visible(stored: string): string {
    return stored.replace(this.dropped, "");
  }

  private storedOffset(offset: number): number {
    for (const { index } of this.stored.matchAll(this.dropped)) if (index < offset) ++offset;
    return offset;
  }
}
