// The interface of y-protocols' Awareness, in front of an object's current one. It has no state.
import { ObservableV2 } from "lib0/observable";
import type { Awareness } from "y-protocols/awareness";
import type * as Y from "yjs";

type State = ReturnType<Awareness["getLocalState"]>;
type Changes = Record<"added" | "updated" | "removed", number[]>;
type Listener = (changes: Changes, origin: unknown) => void;

const EVENTS = ["change", "update"] as const;

/** It lists the local state under the client ID of `doc`, by which bindings skip their own caret. */
export class StableAwareness extends ObservableV2<Record<(typeof EVENTS)[number], Listener>> {
  constructor(
    private readonly object: { readonly awareness: Awareness },
    readonly doc: Y.Doc,
  ) {
    super();
    this.connect();
  }

  get clientID(): number {
    return this.doc.clientID;
  }
  get states(): Awareness["states"] {
    return this.byShownId(this.object.awareness.states);
  }
  get meta(): Awareness["meta"] {
    return this.byShownId(this.object.awareness.meta);
  }
  getStates(): Awareness["states"] {
    return this.states;
  }
  getLocalState(): State {
    return this.object.awareness.getLocalState();
  }
  setLocalState(state: State): void {
    this.object.awareness.setLocalState(state);
  }
  setLocalStateField(field: string, value: unknown): void {
    this.object.awareness.setLocalStateField(field, value);
  }

  /** Forwards the events of the object's current awareness. */
  connect(): void {
    const shown = (ids: number[]): number[] => ids.map((id) => this.shownId(id));
    for (const event of EVENTS)
      this.object.awareness.on(event, ({ added, updated, removed }: Changes, origin: unknown) =>
        this.emit(event, [
          { added: shown(added), updated: shown(updated), removed: shown(removed) },
          origin,
        ]),
      );
    // The previous one has reported the local state as removed.
    if (this.getLocalState() === null) return;
    for (const event of EVENTS)
      this.emit(event, [{ added: [this.clientID], updated: [], removed: [] }, "local"]);
  }

  private shownId(id: number): number {
    return id === this.object.awareness.clientID ? this.clientID : id;
  }

  private byShownId<V>(all: Map<number, V>): Map<number, V> {
    return new Map(Array.from(all, ([id, value]) => [this.shownId(id), value]));
  }
}
