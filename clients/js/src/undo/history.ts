// The undo history of one object's local edits, shared by the components that show it.
import * as Y from "yjs";
import { isPeerUrl } from "../base/address.js";
import { valueAt } from "../document/insertions.js";
import { restoredBy } from "../writing/restorations.js";
import type { DataObject } from "../client/data_object.js";
import { SharedUndoManager } from "./undo_manager.js";

/** The result of `useUndo`. */
export interface UndoState {
  canUndo: boolean;
  canRedo: boolean;
  /** Reverts this client's last edit. Edits less than 500 ms apart count as one. */
  undo(): void;
  redo(): void;
}

export const NO_HISTORY: UndoState = { canUndo: false, canRedo: false, undo() {}, redo() {} };

const histories = new WeakMap<object, History>();

export class History {
  state = NO_HISTORY;
  private manager!: SharedUndoManager;
  private readonly listeners = new Set<() => void>();
  private hasWarned = false;

  private constructor(private readonly object: DataObject<object>) {
    this.start();
    this.refresh();
    object.onReplaced = (succession) => {
      const earlier = this.manager;
      earlier.destroy();
      this.start();
      if (succession) this.manager.carryOver(earlier, succession);
    };
    object.on("rebuilt", this.refresh);
    object.on("ended", () => {
      this.manager.destroy();
      this.publish(NO_HISTORY);
    });
  }

  static find(object: object): History | undefined {
    return histories.get(object);
  }

  /** Starts recording if necessary. */
  static of(object: DataObject<object>): History {
    const history = History.find(object) ?? new History(object);
    histories.set(object, history);
    return history;
  }

  /** Returns the function that removes `listener`. */
  static watch(object: DataObject<object>, listener: () => void): () => void {
    const history = History.of(object);
    history.listeners.add(listener);
    return () => void history.listeners.delete(listener);
  }

  endStep(): void {
    this.object.seal();
    this.manager.stopCapturing();
  }

  private start(): void {
    this.manager = new SharedUndoManager(this.object.data);
    for (const event of ["stack-item-added", "stack-item-popped", "stack-cleared"] as const)
      this.manager.on(event, this.refresh);
    if (isPeerUrl(this.object.url)) this.object.doc.on("afterTransaction", this.warnOfCopy);
  }

  /** The local peer accepts a removal at once, so no undo can cancel it. */
  private readonly warnOfCopy = (transaction: Y.Transaction): void => {
    if (
      this.hasWarned ||
      !restoredBy(transaction)?.some(
        ({ copy }) => valueAt(transaction.doc, copy) instanceof Y.AbstractType,
      )
    )
      return;
    this.hasWarned = true;
    console.warn(
      `syncline: ${this.object.url}: undo has restored a copy of a removed value, without other peers' concurrent edits: mark shared records as archived instead of removing them`,
    );
  };

  private readonly undo = (): void => {
    this.object.seal();
    this.manager.undo();
    this.refresh();
  };

  private readonly redo = (): void => {
    this.object.seal();
    this.manager.redo();
    this.refresh();
  };

  private readonly refresh = (): void => {
    const { state, undo, redo } = this;
    const [canUndo, canRedo] = [this.manager.canUndo(), this.manager.canRedo()];
    if (state === NO_HISTORY || canUndo !== state.canUndo || canRedo !== state.canRedo)
      this.publish({ canUndo, canRedo, undo, redo });
  };

  private publish(state: UndoState): void {
    this.state = state;
    for (const listener of [...this.listeners]) listener();
  }
}
