// What the local writes of one document have recorded about their intent, which a Yjs update omits.
import * as Y from "yjs";
import { valueIn } from "../base/maps.js";
import type { Units } from "../document/updates.js";
import { HotKeys } from "./hot_keys.js";
import { MoveLog } from "./move_log.js";
import { Marks } from "./tentative/marks.js";

const logs = new WeakMap<Y.Doc, WriteLog>();

export class WriteLog {
  readonly marks: Marks;
  readonly moves: MoveLog;
  /** The IDs of the elements that replaced others, as opposed to moved ones. Only undo needs them. */
  replacements: Set<string> | null = null;
  /** Whether one write has removed elements of a list and inserted others. */
  hasReplacedElements = false;
  /** The removed elements that another client had moved first. Restoring one would double it. */
  readonly overtakenRemovals: Units[] = [];
  private hotKeys: HotKeys | null = null;

  private constructor(private readonly doc: Y.Doc) {
    this.marks = new Marks(doc);
    this.moves = new MoveLog(doc);
  }

  /** Yjs passes only its own objects to listeners, so the log is found by its document. */
  static of(doc: Y.Doc): WriteLog {
    return valueIn(logs, doc, () => new WriteLog(doc));
  }

  /** Created at first use: it takes over the existing maps, which a rebase may still be adding. */
  get hot(): HotKeys {
    return (this.hotKeys ??= new HotKeys(this.doc, this.marks, overrideSet));
  }
}

const SET: PropertyDescriptor = {
  configurable: true,
  writable: true,
  value: function set(this: Y.Map<unknown>, key: string, value: unknown): unknown {
    const log = this.doc && logs.get(this.doc);
    if (log) log.hot.set(this, key, value);
    else Y.Map.prototype.set.call(this, key, value);
    return value;
  },
};

/** Routes the writes that a program makes directly on `map` through its document's log. */
function overrideSet(map: Y.Map<unknown>): void {
  if (!Object.hasOwn(map, "set")) Object.defineProperty(map, "set", SET);
}
