// Warns of the list edits that only a hub can merge.
import type * as Y from "yjs";
import { itemAt } from "../../document/updates.js";
import type { Declaration } from "../move_log.js";
import type { Mark } from "../tentative/marks.js";
import { WriteLog } from "../write_log.js";

/** For one peer:// object. */
export class DoublingWarning {
  private isGiven = false;

  constructor(private readonly url: string) {}

  /** Logs the warning at the first edit that moves or replaces a list element. `doc` has applied the edit. */
  check(
    { marks, declared }: { marks: Mark[]; declared?: Declaration | undefined },
    doc: Y.Doc,
  ): void {
    if (this.isGiven) return;
    this.isGiven =
      WriteLog.of(doc).hasReplacedElements ||
      !!declared?.moves.length ||
      marks.some((mark) => mark.kind === "replacement" || itemAt(doc, mark)?.parentSub === null);
    if (!this.isGiven) return;
    console.warn(
      `syncline: ${this.url}: a list element was moved or replaced; if two peers do that at once, the list keeps both results: use an OrderedList or a map`,
    );
  }
}
