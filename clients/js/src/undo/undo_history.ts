import type { DataObject } from "../client/data_object.js";
import { History } from "./history.js";

/**
 * Undoes this client's edits of an object, from now on. Unlike a `Y.UndoManager`, it moves records back with
 * other users' later edits. An object has one history, which `useUndo` shares. A compaction or another view clears it.
 */
export class UndoHistory {
  private readonly history: History;

  constructor(object: DataObject<object>) {
    this.history = History.of(object);
  }

  get canUndo(): boolean {
    return this.history.state.canUndo;
  }
  get canRedo(): boolean {
    return this.history.state.canRedo;
  }
  /** Reverts the last step. Edits less than 500 ms apart are one step. */
  undo(): void {
    this.history.state.undo();
  }
  redo(): void {
    this.history.state.redo();
  }
  /** Makes the next edit begin a new step. */
  endStep(): void {
    this.history.endStep();
  }
}
