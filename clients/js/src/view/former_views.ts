// The views that a transaction has detached. If it is taken back, they show their values again, so that
// a program's next write through one of them is shared.
import type { ViewNode } from "./node.js";

export class FormerViews {
  /** By the shared type or plain value that each showed before the transaction. */
  private readonly views = new Map<object, ViewNode>();

  /** Call it before `node` stops showing its value. */
  note(node: ViewNode): void {
    const shown = node.type ?? node.json;
    if (shown && !this.views.has(shown)) this.views.set(shown, node);
  }

  /** Puts them in the place of the views at and below `node`, which shows the restored content. */
  restore(node: ViewNode): void {
    if (this.views.size === 0) return;
    for (const [key, child] of node.entries()) {
      const former = this.views.get(child.type ?? child.json!);
      if (former && !former.attached) {
        former.takeOver(child);
        node.swap(key, former);
      }
      this.restore(child.attached ? child : former!);
    }
  }
}
