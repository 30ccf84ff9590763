// Binds an <input> or <textarea> to a string member, so that several users can type in it at once.
// docs/internals/decisions/0118-bases-and-text-fields.md explains the design.
import * as Y from "yjs";
import { logError, refuseUnknown, SynclineError } from "../base/error.js";
import { isText, spliceOf } from "../document/difference.js";
import type { TextEdit } from "../document/words.js";
import { nodeOf } from "../view/node.js";
import type { ViewNode } from "../view/node.js";
import { occupant, watchPlace } from "../view/place.js";
import { readings } from "../view/readings.js";
import { sameRecord } from "../view/same_record.js";
import type { DataObject } from "../client/data_object.js";
import { History } from "../undo/history.js";
import { Field } from "./field.js";
import type { Range, TextElement } from "./field.js";
import { preventRefills } from "./refill.js";
import { TextReading } from "./text_reading.js";
import type { Mapping } from "./text_reading.js";

export interface InputOptions {
  /** Receives the error of a write that fails at once, after the field has taken the typing back. By default it is logged. */
  onError?: ((error: Error) => void) | undefined;
  /** Whether the undo and redo keys in the field use the object's `UndoHistory`. True by default. */
  undo?: boolean | undefined;
  /** If false, each input replaces the member with a plain string, so one of several concurrent values wins. True by default. */
  merge?: boolean | undefined;
}

/** The members of `T` that can hold a string. */
export type StringKey<T> = { [K in keyof T]-?: string extends T[K] ? K : never }[keyof T] & string;

/**
 * Keeps `element` equal to `record[key]` until the returned function is called. The caret, the selection and IME
 * input survive other users' edits and rebuilds. `record` is an object of a view or of a snapshot. A string or a
 * missing member becomes a live text with the first edit, unless `merge` is false. Do not set the element's value yourself.
 * Without a record, the element stays empty, and typing in it is a failed write.
 */
export function bindInput<T extends object>(
  element: TextElement,
  record: T | null | undefined,
  key: StringKey<T>,
  options: InputOptions = {},
): () => void {
  const { onError = logError, undo = true, merge = true, ...rest } = options;
  refuseUnknown(rest);
  if (typeof element?.selectionStart !== "number")
    throw new TypeError(
      'bindInput() expects a <textarea>, or an <input> whose type has a caret, such as "text"',
    );
  if (record === null || record === undefined) return keepEmpty(element, key, onError);
  const binding = new Binding(element, nodeOf(viewOfRecord(record))!, key, {
    onError,
    undo,
    merge,
  });
  return () => binding.end();
}

/** @internal The view of a record that is given as a view or as a snapshot. */
export function viewOfRecord<T extends object>(record: T): T {
  const node = nodeOf(record) ?? readings.sourceOf(record);
  if (!node || Array.isArray(record))
    throw new TypeError(
      "an input is bound to a member of an object: pass object.value or an object in it, not an array or a copy",
    );
  return node.object as T;
}

function keepEmpty(element: TextElement, key: string, onError: (error: Error) => void): () => void {
  element.value = "";
  return listen(element, "input", () => {
    element.value = "";
    onError(
      new SynclineError(
        404,
        "not_found",
        `cannot edit "${key}": the field has no record; disable it until there is one`,
      ),
    );
  });
}

class Binding {
  private readonly field: Field;
  /** The member as the element last showed it. The user's edits refer to these characters. */
  private shown: TextReading;
  private isComposing = false;
  /** Is set from a reset of the form until the element shows the member again. */
  private selectionAtReset: Range | undefined;
  /** The document, and each other root that the element has had. */
  private readonly roots: EventTarget[] = [];
  private timer: ReturnType<typeof setTimeout> | undefined;
  private readonly cleanups: (() => void)[];

  constructor(
    private readonly element: TextElement,
    private node: ViewNode,
    private readonly key: string,
    private readonly options: { onError: (error: Error) => void; undo: boolean; merge: boolean },
  ) {
    this.field = new Field(element);
    this.shown = new TextReading(element.value);
    this.cleanups = [
      watchPlace(node, this.showSoon),
      this.object.on("rebuilt", this.showSoon),
      preventRefills(element, () => this.isComposing || this.show()),
      ...(["keydown", "beforeinput", "compositionstart"] as const).map((name) =>
        listen(element, name, this.revertReset),
      ),
      listen(element, "input", () => this.isComposing || this.commit()),
      listen(element, "compositionstart", () => (this.isComposing = true)),
      listen(element, "compositionend", this.endComposition),
      listen(element, "blur", this.endComposition),
      listen(element, "keydown", (event) => this.travel(event, directionOfKeys(event))),
      listen(element, "beforeinput", (event) => this.travel(event, DIRECTIONS[event.inputType])),
    ];
    this.watchResets(element.ownerDocument);
    // A template may be bound just before it is inserted into a shadow root.
    if (element.isConnected === false) this.showSoon();
    // An element that is bound again keeps its selection.
    this.show(element.value === "" ? (_, { length }) => [length, length] : undefined);
  }

  end(): void {
    if (this.selectionAtReset) this.show();
    this.endComposition();
    for (const cleanup of this.cleanups.splice(0)) cleanup();
    clearTimeout(this.timer);
  }

  private get object(): DataObject<object> {
    return this.node.tree.writer.object as DataObject<object>;
  }

  /** A microtask could run between a keystroke and its "input" listener, and overwrite it. A new value ends a composition. */
  private readonly showSoon = (): void => {
    this.timer ??= setTimeout(() => {
      this.timer = undefined;
      if (!this.isComposing) this.show();
    });
  };

  private readonly endComposition = (): void => {
    if (!this.isComposing) return;
    this.isComposing = false;
    this.commit();
  };

  /** A "reset" event does not leave a shadow root. Returns whether `root` is new, so that one may have been missed. */
  private watchResets(root = this.element.getRootNode?.()): boolean {
    if (!root || this.roots.includes(root)) return false;
    this.roots.push(root);
    const onReset = ({ target }: Event): unknown =>
      target === this.element.form && this.beforeReset();
    this.cleanups.push(listen(root, "reset", onReset, { capture: true }));
    return true;
  }

  private beforeReset(): void {
    this.endComposition();
    this.selectionAtReset ??= this.field.selection;
    this.showSoon();
  }

  /** Typing in the emptied element would count as replacing the whole text. */
  private readonly revertReset = (): void => {
    if (this.selectionAtReset || (!this.isComposing && this.watchResets())) this.show();
  };

  /** Shows the member. By default the selection stays on its characters. */
  private show(
    select: (mapping: Mapping, value: string) => Range = following(
      this.selectionAtReset ?? this.field.selection,
    ),
  ): void {
    this.selectionAtReset = undefined;
    this.watchResets();
    const before = this.shown;
    this.node = occupant(this.node);
    const now = (this.shown = new TextReading(storedIn(this.node, this.key)));
    this.field.show(now.value, () => select(before.mappingTo(now), now.value));
  }

  /** Writes what the user has changed. */
  private commit(): void {
    const edit = this.field.takeEdit();
    if (!edit) return this.show();
    const { index, removed, inserted } = edit;
    const { selection } = this.field;
    try {
      this.write(edit);
    } catch (error) {
      this.show(following([index + removed, index + removed]));
      return this.options.onError(error as Error);
    }
    const place = (offset: number, mapping: Mapping): number =>
      offset > index + inserted.length
        ? mapping.left(offset - inserted.length + removed)
        : mapping.left(Math.min(offset, index)) + Math.max(0, offset - index);
    this.show((mapping) => [place(selection[0], mapping), place(selection[1], mapping)]);
  }

  private write(edit: TextEdit): void {
    const { key, object } = this;
    const node = sameRecord(this.node);
    if (!node)
      throw new SynclineError(
        404,
        "not_found",
        `cannot edit "${key}": its record was removed or moved`,
      );
    const stored = storedIn(node, key) ?? "";
    if (typeof stored !== "string" && !isText(stored))
      throw new SynclineError(
        422,
        "schema",
        `cannot edit ${node.pointer}/${key} in a text field: it is not a string`,
      );
    if (this.options.undo && !object.ended) History.of(object);
    if (!this.options.merge)
      return node.assign(key, edited(this.shown.value, edit), isText(stored));
    const now = new TextReading(stored);
    const edits = this.shown.mappingTo(now).edits(edit);
    // A plain value cannot hold a text.
    if (node.json) return node.assign(key, edits.reduce(edited, now.value));
    object.transact(() => {
      if (!isText(stored)) node.assign(key, new Y.Text(stored));
      const text = node.member(key) as Y.Text;
      for (const { index, removed, inserted } of edits) {
        text.delete(index, removed);
        text.insert(index, inserted);
      }
    });
  }

  /** The browser's own history does not survive a remote edit. */
  private travel(event: Event, direction: Direction | undefined): void {
    if (
      !direction ||
      !this.options.undo ||
      this.isComposing ||
      this.element.readOnly ||
      event.defaultPrevented
    )
      return;
    event.preventDefault();
    this.show();
    const before = this.shown.value;
    History.find(this.object)?.state[direction]();
    this.show((_, value) => {
      const { index, inserted } = spliceOf(before, value);
      return [index + inserted.length, index + inserted.length];
    });
  }
}

type Direction = "undo" | "redo";

const DIRECTIONS: Record<string, Direction> = { historyUndo: "undo", historyRedo: "redo" };

/** Browsers send no "beforeinput" for these keys while their own history is empty. On a Mac, Ctrl-Y pastes. */
function directionOfKeys(event: KeyboardEvent): Direction | undefined {
  const { ctrlKey, metaKey, altKey, shiftKey } = event;
  if (altKey || !(ctrlKey || metaKey)) return undefined;
  const letter = shortcutLetter(event);
  if (letter === "Z") return shiftKey ? "redo" : "undo";
  return letter === "Y" && !navigator.userAgent.includes("Mac") ? "redo" : undefined;
}

/**
 * The Latin capital that a key stands for in shortcuts. On a Cyrillic or Arabic layout, `keyCode` has it. The key's
 * position is the last resort, since Dvorak has a semicolon where QWERTY has Z.
 */
function shortcutLetter({ key = "", keyCode, code = "" }: KeyboardEvent): string {
  if (/^[a-z]$/i.test(key)) return key.toUpperCase();
  if (keyCode) return String.fromCharCode(keyCode);
  return /\P{ASCII}/u.test(key) ? code.replace("Key", "") : "";
}

function edited(value: string, { index, removed, inserted }: TextEdit): string {
  return value.slice(0, index) + inserted + value.slice(index + removed);
}

/** A caret stays behind its character, and a selection does not grow at its ends. */
function following([start, end]: Range): (mapping: Mapping) => Range {
  return (mapping) => [Math.min(mapping.right(start), mapping.left(end)), mapping.left(end)];
}

function storedIn(node: ViewNode, key: string): unknown {
  if (!Object.hasOwn(node.target, key)) return undefined;
  return node.type ? node.member(key) : Reflect.get(node.target, key);
}

function listen<N extends keyof HTMLElementEventMap>(
  target: EventTarget,
  name: N,
  listener: (event: HTMLElementEventMap[N]) => unknown,
  options?: EventListenerOptions,
): () => void {
  target.addEventListener(name, listener as EventListener, options);
  return () => target.removeEventListener(name, listener as EventListener, options);
}
