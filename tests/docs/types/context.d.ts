// The variables that the blocks of the JavaScript guide use without declaring them.
import type { CounterTotals, DataObject, OrderedEntries, SetElements, Syncer } from "@syncline/client";

declare global {
  interface Step {
    what: string;
    done?: boolean;
  }

  interface Board {
    title: string;
    notes: string;
    steps: Step[];
    done: (Step | undefined)[];
    tags?: string[];
    cards: OrderedEntries<{ title: string }>;
    nodes: OrderedEntries<{ name: string }>;
    likes: CounterTotals;
    labels: SetElements<string>;
    ships: Record<string, { x: number; speed: number }>;
  }

  const syncer: Syncer;
  const object: DataObject<Board>;
  const board: Board;
  const url: string;
  const identity: string;

  function drawCursors(states: object[]): void;
}
