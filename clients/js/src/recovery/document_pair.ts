// The old and the new document of a rebase, and how their units correspond.
import { equalityDeep } from "lib0/function";
import * as Y from "yjs";
import { idKey, valueAt } from "../document/insertions.js";
import { rangeOf, tailsSince, unitAt } from "../document/updates.js";
import type { Deletions, Struct, Units } from "../document/updates.js";
import type { Views } from "../document/view_mark.js";
import type { Foresight } from "../writing/foresight.js";
import type { Mark } from "../writing/tentative/marks.js";
import { sameKind } from "../writing/tentative/rivals.js";
import type { Edit } from "../queue/edit.js";
import type { IdMap } from "./id_map.js";
import { Targets } from "./targets.js";
import type { Target } from "./targets.js";
import { Translation } from "./translation.js";

/** The units that one rebase has made under new IDs. */
export class Made {
  /** The first clock, by client. */
  private readonly from = new Map<number, number>();
  /** The last IDs of the tentative writes among them. */
  readonly tentative = new Set<string>();

  get isEmpty(): boolean {
    return this.from.size === 0;
  }

  add({ client, clock }: Y.ID): void {
    if (!this.from.has(client)) this.from.set(client, clock);
  }

  /** `transaction` has made an edit with these marks. */
  addEdit({ doc, beforeState }: Y.Transaction, marks: Mark[]): void {
    for (const tail of tailsSince(doc, beforeState)) this.add(tail);
    for (const { client, clock, len } of marks)
      this.tentative.add(idKey(Y.createID(client, clock + len - 1)));
  }

  has({ client, clock }: Y.ID): boolean {
    return clock >= (this.from.get(client) ?? Infinity);
  }
}

/**
 * What the reappliers of one rebase share.
 * @shortKeys
 */
export interface Context {
  url: string;
  /** The new document. It begins with the hub's state. */
  doc: Y.Doc;
  /** The confirmed state on which the edits were made. */
  base: Uint8Array[];
  made: Made;
  views: Views;
  rules: Pick<Foresight, "judges" | "forbids" | "rejection">;
  /** The units that all queued edits together have written, deleted and marked, and what has arrived with content since they were made. A backlog has dropped the content of the written units that are not among `values`. */
  queue: {
    written: Deletions;
    values: Deletions;
    deleted: Deletions;
    tentative: Deletions;
    arrived: Units[];
  };
}

export class DocumentPair {
  readonly ids: Translation;
  readonly targets: Targets;
  readonly doc: Y.Doc;

  /** `before` has applied the edits, as far as it can. `map` leads to the new IDs after a compaction. */
  constructor(
    readonly before: Y.Doc,
    map: IdMap | null,
    readonly context: Context,
  ) {
    this.doc = context.doc;
    this.ids = new Translation(this.doc, map);
    this.targets = new Targets(before, this.doc, this.ids);
  }

  /** Whether the new document may lack a part that the old one had. */
  get isNarrowed(): boolean {
    return this.context.views.now !== "" && this.context.views.now !== this.context.views.before;
  }

  /** Where the units of `struct` from `id` on go, or null if their container is gone. */
  targetOf(struct: Y.Item, { places }: Edit, id = struct.id): Target | null {
    return this.targets.of(struct, id, places?.get(idKey(struct.id)));
  }

  /** Whether the new document lacks some of the content of `struct`. */
  isAbsent(struct: Y.Item): boolean {
    return (
      !(struct.content instanceof Y.ContentDeleted) && this.ids.absent(rangeOf(struct)).length > 0
    );
  }

  /** Whether `struct` has content that never reached the hub. */
  isUnsent(struct: Struct): struct is Y.Item {
    return (
      struct instanceof Y.Item &&
      struct.id.clock >= this.ids.end(struct.id.client) &&
      !this.ids.isDropped(struct.id) &&
      this.isAbsent(struct)
    );
  }

  /** The new IDs of those old units that the new document has. */
  translated(units: Units[]): Units[] {
    return units
      .flatMap((each) => this.ids.runsIn(each))
      .map(({ to, len }) => ({ client: to.client, clock: to.clock, len }));
  }

  /** The new ID for a unit that a view shows. A plain value that yielded to a different one has none, and keeps its old ID. */
  readonly shownAt = (old: Y.ID): Y.ID => {
    if (this.ids.keeps(unitAt(old))) return old;
    const id = this.targets.returned.has(idKey(old)) ? null : this.ids.find(old);
    if (!id || !this.ids.yields(old.client, old.clock)) return id ?? old;
    const [ours, theirs] = [valueAt(this.before, old), valueAt(this.doc, id)];
    return sameKind(ours, theirs) || equalityDeep(ours, theirs) ? id : old;
  };
}
