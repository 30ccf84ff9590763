// The values that a transaction assigned through a view. The document receives only their differences,
// but the writer's own `changed` event reports each as replaced whole.
import * as Y from "yjs";
import type { ChangeSplice } from "./changes.js";

type SharedType = Y.AbstractType<never> | Y.Map<unknown> | Y.Array<unknown> | Y.Text;

/** Names a list element, as a key names a member. */
export function slotOf({ client, clock }: Y.ID): string {
  return `${client}:${clock}`;
}

export function idOfSlot(slot: string): Y.ID {
  return Y.createID(...(slot.split(":").map(Number) as [number, number]));
}

export class Assigned {
  /** The records of a transaction that only completes the index writes to one list. */
  script: ChangeSplice[] | null = null;
  private readonly slots = new Map<object, Set<string>>();

  private constructor(private readonly transaction: Y.Transaction) {}

  static find(transaction: Y.Transaction): Assigned | undefined {
    return transaction.meta.get(Assigned);
  }

  static of(transaction: Y.Transaction): Assigned {
    if (!transaction.meta.has(Assigned)) transaction.meta.set(Assigned, new Assigned(transaction));
    return Assigned.find(transaction)!;
  }

  /** Notes assigned members or elements of `type`, and makes Yjs emit an event for it. A text has no slots. */
  add(type: SharedType, slots: string[]): void {
    const { beforeState, changed } = this.transaction;
    const id = type._item?.id;
    if (id && id.clock >= (beforeState.get(id.client) ?? 0)) return; // a new type is reported with its content
    const all = this.slots.get(type) ?? new Set();
    this.slots.set(type, all);
    for (const slot of slots) all.add(slot);
    const keys = changed.get(type as never) ?? new Set();
    changed.set(type as never, keys);
    for (const key of type instanceof Y.Map ? slots : [null]) keys.add(key);
  }

  slotsOf(type: object): Set<string> | undefined {
    return this.slots.get(type);
  }

  /** Whether `type` is an assigned value, or inside one. */
  covers(type: { _item: Y.Item | null }): boolean {
    for (let item = type._item; item; item = (item.parent as SharedType)._item) {
      if (this.slots.get(item.parent!)?.has(item.parentSub ?? slotOf(item.id))) return true;
    }
    return false;
  }
}
