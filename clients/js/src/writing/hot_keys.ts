// Writes each hot key under a client ID of its own, so that its tombstones merge into one struct.
// docs/internals/decisions/0040-javascript-hot-keys-and-compaction.md has the reasons.
import { uint32 } from "lib0/random";
import * as Y from "yjs";
import { isMark } from "../document/incarnation.js";
import { SingleWrites } from "../document/single_writes.js";
import { itemAt, rangeOf, tailsSince } from "../document/updates.js";
import type { Tail, Units } from "../document/updates.js";
import { DerivedContainers } from "./peers/derived_containers.js";
import type { Marks } from "./tentative/marks.js";

/** A key is hot after this many consecutive overwrites under the document's main client ID. */
const OVERWRITES = 3;
/** Every Yjs client pays for each client ID at each transaction. With more IDs of other sessions than this, an object is crowded. */
const OTHER_IDS_MAX = 16;
/** In a crowded object, a session takes further IDs only once its main ID has this many structs. */
const CROWDED_STRUCTS = 4096;
/** How many of a key's last items are searched for its client ID. */
const SEARCH_ITEMS = 8;
/** The most hot-key IDs of one document. Further keys are written under the main ID. */
const IDS_MAX = 16_384;
/** The fewest requests for an ID between two searches for unused ones. */
const SWEEP_PAUSE_MIN = 16;

export class HotKeys {
  /** Counts the items that were written under hot-key IDs and derived IDs. */
  writes = 0;
  readonly singleWrites: SingleWrites;
  /** Null unless `deriveFirstUses` was called. */
  derived: DerivedContainers | null = null;
  /** The writer of the object's editor document, whose updates count as this document's own. */
  editor: { readonly clientID: number } | null = null;

  /** The main ID at the time of each hot-key ID. A program that sets `doc.clientID` writes under that ID. */
  private readonly ids = new Map<number, number>();
  private next = uint32();
  private unused: number[] = [];
  private requestsSinceSweep = 0;
  private collected: Units[] | null = null;
  private census = { others: 0, crowded: false };

  /** Overrides `set` on the "data" map of `doc`, and on every map below it. */
  constructor(
    private readonly doc: Y.Doc,
    private readonly marks: Marks,
    private readonly overrideSet: (map: Y.Map<unknown>) => void,
  ) {
    this.overrideSet(doc.getMap("data"));
    this.adoptMaps(tailsSince(doc, new Map()));
    this.singleWrites = new SingleWrites(doc);
  }

  /** Whether this document writes under `client`. */
  owns(client: number): boolean {
    return (
      client === this.doc.clientID ||
      client === this.editor?.clientID ||
      this.ids.has(client) ||
      this.derived?.has(client) === true
    );
  }

  /** Call it for the document of a peer:// object. */
  deriveFirstUses(): void {
    this.derived ??= new DerivedContainers(
      (client) => client === this.doc.clientID || this.ids.has(client),
    );
  }

  /** Overrides `set` on the maps among these structs that are below "data". */
  adoptMaps(tails: Tail[]): void {
    const data = this.doc.getMap("data");
    for (const { structs } of tails) {
      for (const item of structs) {
        if (!(item instanceof Y.Item) || !(item.content instanceof Y.ContentType)) continue;
        if (item.content.type instanceof Y.Map && Y.isParentOf(data, item))
          this.overrideSet(item.content.type);
      }
    }
  }

  /** Runs `change`, which only overwrites values. Adds the new units and the replaced elements to `units`. */
  collect(units: Units[], change: () => void): void {
    const { store, clientID: client } = this.doc;
    const clock = Y.getState(store, client);
    this.collected = units;
    try {
      change();
    } finally {
      this.collected = null;
    }
    const len = Y.getState(store, client) - clock;
    if (len > 0) units.push({ client, clock, len });
  }

  /** As `Y.Map.set`, for a map of this document. */
  set(map: Y.Map<unknown>, key: string, value: unknown): void {
    const transaction = this.doc._transaction;
    if (!transaction) return this.singleWrites.transact(() => this.set(map, key, value));
    const last = map._map.get(key);
    const client = last ? this.clientAfter(last) : null;
    const content = client === null ? null : contentOf(value);
    const old = isContainer(value) ? (map.get(key) ?? null) : undefined;
    const start = old === undefined ? 0 : Y.getState(this.doc.store, this.doc.clientID);
    const mayCreate = old === null || typeof old === "string";
    if (mayCreate && this.derived) this.setAmongPeers(map, key, value as Y.AbstractType<unknown>);
    else if (content) this.append(transaction, last!, client!, content);
    else Y.Map.prototype.set.call(map, key, value);
    if (mayCreate) this.markCreation(value as Y.AbstractType<unknown>, old, start);
  }

  private setAmongPeers(
    map: Y.Map<unknown>,
    key: string,
    container: Y.AbstractType<unknown>,
  ): void {
    if (!this.derived!.set(map, key, container)) return;
    const { id } = container._item!;
    this.noteWrite({ ...id, len: Y.getState(this.doc.store, id.client) });
  }

  /** Notes units that are written under another ID than the main one. */
  private noteWrite(units: Units): void {
    ++this.writes;
    this.collected?.push(units);
    this.singleWrites.note(units.client);
  }

  /** Marks `type`, which was just set over `old`, if it is a creation. The main ID was at the clock `start` before. */
  private markCreation(type: Y.AbstractType<unknown>, old: string | null, start: number): void {
    const { doc } = this;
    const { id } = type._item!;
    const clock = id.client === doc.clientID ? start + 1 : start;
    const characters = this.derived?.has(id.client) && type._start;
    const content = characters
      ? rangeOf(characters)
      : { client: doc.clientID, clock, len: Y.getState(doc.store, doc.clientID) - clock };
    if (old !== null && !((type as unknown) instanceof Y.Text && String(type) === old)) return;
    // Formats have IDs too, and then the characters are not at their indexes.
    this.marks.created(id, content, old?.length === content.len ? old : undefined);
    // The open transaction may go on to create members of the new maps.
    if ((type as unknown) instanceof Y.Map) this.overrideSet(type as unknown as Y.Map<unknown>);
    this.adoptMaps(tailsSince(doc, new Map([[doc.clientID, clock]]), [doc.clientID]));
  }

  /**
   * Replaces the list element `id` if it is hot, and returns the new element's ID. Otherwise returns
   * null without writing. Needs an open transaction.
   */
  replaceElement(id: Y.ID, value: unknown): Y.ID | null {
    this.collected?.push({ client: id.client, clock: id.clock, len: 1 });
    const old = itemAt(this.doc, id);
    const client = old?.length === 1 ? this.clientAfter(old) : null;
    const content = client === null ? null : contentOf(value);
    if (!content) return null;
    // No index changes, so the list's search markers stay valid.
    const item = this.append(this.doc._transaction!, old!, client!, content);
    old!.delete(this.doc._transaction!);
    return Y.createID(item.id.client, item.id.clock);
  }

  /** The content of a nested type goes under the main ID, where it becomes one GC run when it is replaced. */
  private append(
    transaction: Y.Transaction,
    left: Y.Item,
    client: number,
    content: Y.Item["content"],
  ): Y.Item {
    const { right, parent, parentSub } = left;
    const id = Y.createID(client, Y.getState(this.doc.store, client));
    const item = new Y.Item(
      id,
      left,
      left.lastId,
      right,
      right?.id ?? null,
      parent,
      parentSub,
      content,
    );
    this.noteWrite({ client, clock: id.clock, len: 1 });
    item.integrate(transaction, 0);
    return item;
  }

  /** The hot-key ID for the item that overwrites `last`, or null for the main ID. */
  private clientAfter(last: Y.Item): number | null {
    let item: Y.Item | null = last;
    for (let count = 0; item && count < SEARCH_ITEMS; ++count, item = overwrittenBy(item)) {
      if (
        this.ids.get(item.id.client) === this.doc.clientID &&
        this.lastStruct(item.id.client) === item
      )
        return item.id.client;
    }
    // Consecutive writes of one key merge by themselves.
    if (this.lastStruct(this.doc.clientID) === last) return null;
    item = last;
    for (let count = 0; count < OVERWRITES; ++count) {
      if (item.id.client !== this.doc.clientID) return null;
      item = overwrittenBy(item);
      if (!item) return null;
    }
    const id = this.allocate();
    if (id !== null) this.ids.set(id, this.doc.clientID);
    return id;
  }

  private allocate(): number | null {
    const { doc, ids } = this;
    if (
      ++this.requestsSinceSweep >= Math.max(SWEEP_PAUSE_MIN, ids.size / 4) &&
      this.unused.length === 0
    ) {
      this.requestsSinceSweep = 0;
      // An ID ends in a GC struct if its map was deleted, and has no struct if its write was rolled back.
      this.unused = [...ids.keys()].filter((id) => !(this.lastStruct(id) instanceof Y.Item));
    }
    if (this.unused.length > 0) return this.unused.pop()!;
    if (ids.size >= IDS_MAX || this.mustWait()) return null;
    // Two runs of consecutive IDs are far less likely to overlap than as many random IDs.
    while (doc.store.clients.has(this.next) || this.owns(this.next)) this.next = uint32();
    const id = this.next;
    this.next = (id + 1) >>> 0;
    return id;
  }

  /** Whether the object is crowded, and this session's tombstones still cost less than further IDs. */
  private mustWait(): boolean {
    const { clients } = this.doc.store;
    if ((clients.get(this.doc.clientID)?.length ?? 0) >= CROWDED_STRUCTS) return false;
    const others = clients.size - this.ids.size;
    if (others !== this.census.others)
      this.census = {
        others,
        crowded:
          [...clients.keys()].filter((id) => !this.owns(id) && !isMark(id)).length > OTHER_IDS_MAX,
      };
    return this.census.crowded;
  }

  private lastStruct(client: number): Y.Item | Y.GC | undefined {
    const structs = this.doc.store.clients.get(client);
    return structs?.[structs.length - 1];
  }
}

function isContainer(value: unknown): boolean {
  return (
    value instanceof Y.AbstractType &&
    [Y.Map, Y.Array, Y.Text, Y.XmlFragment].some((kind) => value.constructor === kind)
  );
}

/** The item whose place `item` took: the key's previous value, or a deleted left neighbour in a list. */
function overwrittenBy({ left }: Y.Item): Y.Item | null {
  return left?.deleted ? left : null;
}

/** Returns null for the values that are left to Yjs: subdocuments, dates and those that it rejects. */
function contentOf(value: unknown): Y.Item["content"] | null {
  if (typeof value === "function" || typeof value === "symbol") return null;
  if (
    typeof value !== "object" ||
    value === null ||
    value.constructor === Object ||
    value.constructor === Array
  )
    return new Y.ContentAny([value]);
  if (value.constructor === Uint8Array) return new Y.ContentBinary(value);
  return value instanceof Y.AbstractType ? new Y.ContentType(value) : null;
}
