// Finds the shared types of a patch in the current document. src/object/resume/target.cpp has the same rules.
import * as Y from "yjs";
import { SynclineError } from "../../base/error.js";
import { ElementIndex, hasMembers } from "../../document/element_index.js";
import { isLive } from "../../document/insertions.js";
import { fromTyped } from "../../document/json.js";
import { addTrait, hasTrait } from "../../document/traits.js";
import { itemAt } from "../../document/updates.js";
import { CURRENT, hashOf, kindOf, KINDS, valueOf } from "../../document/version.js";
import type { Type } from "../../document/version.js";
import { viewOfDocument } from "../../document/view_mark.js";
import { isKeyed, keyedRecords } from "./keyed_records.js";
import type { Found } from "./keyed_records.js";
import type { Lookup, PatchNode } from "./patch.js";

export const CANNOT = "the edit cannot be reapplied:";
export const textChanged = (at: string): SynclineError =>
  new SynclineError(409, "text_changed", `${CANNOT} the text at ${at} has changed`);
export const ambiguous = (what: string): SynclineError =>
  new SynclineError(409, "ambiguous_key", `${CANNOT} ${what} does not identify one record`);
export const unclear = (list: string): SynclineError =>
  new SynclineError(
    409,
    "ambiguous_key",
    `${CANNOT} it is unclear which element of ${list} it changes`,
  );

/** Whether a missing node may be put into `holder`: a removed record, or with `mayCreate` a new list. It must displace nothing. */
function mayPut({ step, kind, restore }: PatchNode, holder: Type, mayCreate: boolean): boolean {
  const isFree = typeof step === "string" && !CURRENT.member(holder, step);
  return restore ? typeof step === "number" || isFree : mayCreate && kind === "array" && isFree;
}

/** Whether `doc` has the unit as deleted. Yjs forgets the items of a deleted container, but not their IDs. */
const hasDeleted = ({ store }: Y.Doc, id: Y.ID): boolean =>
  id.clock < Y.getState(store, id.client) && Y.getItem(store, id).deleted;

const isOrIsIn = (type: Type | null, test: (each: Type) => boolean): boolean =>
  type !== null && (test(type) || isOrIsIn(type.parent, test));

/** The place of one node of a patch. */
export class Target {
  /** Its recorded path, for messages. */
  readonly pointer: string;
  /** It is in a copy of its record, where the IDs of the patch mean nothing. */
  readonly isCopy: boolean;
  private readonly root: Target;
  /** It is, or is in, a list element that has moved. Its lists and texts are copies too. */
  private readonly isMoved: boolean;
  /** Another list that has taken the name of this one, or of one around it. */
  private namesake: Type | undefined;
  private type: Type | null;
  /** Its elements at any depth, as the first search for one without a key found them. */
  private index: ElementIndex | undefined;

  constructor(
    private readonly doc: Y.Doc,
    private readonly node: PatchNode,
    private readonly parent?: Target,
  ) {
    const { step, kind, id, isGone } = node;
    this.pointer = parent ? `${parent.pointer}/${step}` : step === "data" ? "" : `${step}:`;
    this.isCopy = !!(parent?.isCopy || isGone || (id && itemAt(doc, Y.createID(...id))?.deleted));
    this.isMoved = !!(parent?.isMoved || (id && (isGone || hasDeleted(doc, Y.createID(...id)))));
    this.namesake = parent?.namesake;
    const isOpen = (): boolean => doc.get(step as string).constructor !== Y.AbstractType;
    this.root = parent?.root ?? this;
    this.type = parent
      ? this.find(parent.type)
      : doc.get(step as string, (isOpen() ? Y.AbstractType : KINDS[kind]) as typeof Y.AbstractType);
  }

  get isMissing(): boolean {
    return this.type === null;
  }

  /** Returns the type, and puts a removed record back for that. `mayCreate`: a missing list is made. Throws 404 and 409. */
  require(mayCreate = false): Type {
    if (this.type) return this.type;
    const { step, restore, lookup, outline } = this.node;
    const holder = this.parent!.require(restore !== undefined);
    if ((this.type = this.find(holder))) return this.type;
    if (this.namesake) throw this.replaced();
    if (!mayPut(this.node, holder, mayCreate)) {
      throw new SynclineError(
        404,
        "not_found",
        `${CANNOT} ${this.pointer} was ${outline ? "moved or removed, and has no unique key" : "removed"}`,
      );
    }
    // It may have moved to a list that a partial copy lacks.
    if (lookup && viewOfDocument(this.doc) !== "")
      throw ambiguous(`in a partial copy, ${lookup.identity}`);
    // A record that was moved out before the removal would be there twice.
    for (const identity of restore?.holds ?? [])
      if (this.root.search(identity).length > 0) throw ambiguous(identity);
    const type = restore ? (fromTyped(restore.content, this.pointer) as Type) : new Y.Array();
    if (typeof step === "string") (holder as Y.Map<unknown>).set(step, type);
    else (holder as Y.Array<unknown>).insert(Math.min(step, holder._length), [type]);
    if (restore) addTrait(type, "shared record");
    addTrait(type, "put back");
    return (this.type = type);
  }

  /** Finds an element that was in this list: here, or else in any other. Throws 409. */
  findElement({ identity, names, others }: Lookup): Found | undefined {
    let found = this.search(identity).filter(({ list }) => list === this.type);
    if (found.length === 0) {
      const namesakes = this.root.search(identity);
      if (namesakes.length <= others) return undefined;
      found = namesakes.filter((element) => hasMembers(element.value, names, CURRENT));
    }
    if (found.length !== 1) throw ambiguous(identity);
    if (isOrIsIn(found[0]!.list, (each) => each === this.namesake)) throw this.replaced();
    return found[0];
  }

  private replaced(): SynclineError {
    const message = `${CANNOT} ${this.pointer} was replaced since the edit was made`;
    return new SynclineError(404, "not_found", message);
  }

  /** Whether `value`, which has this node's name, is not the list or text that was edited. */
  private isNamesake(value: unknown): boolean {
    const { memberId, isGone } = this.node;
    if (!memberId || this.isMoved || !value) return false;
    const isPutBack = (type: Type): boolean => hasTrait(type, "put back");
    return (
      (isGone || hasDeleted(this.doc, Y.createID(...memberId))) &&
      !(value instanceof Y.AbstractType && isOrIsIn(value, isPutBack))
    );
  }

  private search(identity: string): Found[] {
    if (this.type && isKeyed(identity)) return keyedRecords(this.type, identity);
    return this.type
      ? (this.index ??= new ElementIndex(this.type, CURRENT))
          .find(identity)
          .filter(({ id }) => isLive(this.doc, id))
      : [];
  }

  private find(holder: Type | null): Type | null {
    const { step, kind, base } = this.node;
    const value =
      typeof step === "number"
        ? this.findInList(holder, step)
        : holder && valueOf(CURRENT.member(holder, step));
    if (this.isNamesake(value)) {
      this.namesake = value as Type;
      return null;
    }
    // In a copy, only indexes say where an edit of a text belongs, so the text must be as it was.
    if (base && value && this.isCopy && hashOf(CURRENT.typed(value)) !== base)
      throw textChanged(this.pointer);
    if (value instanceof Y.AbstractType && kindOf(value) === kind) return value;
    if (value === undefined || value === null) return null;
    throw new SynclineError(422, "schema", `${CANNOT} ${this.pointer} has changed its type`);
  }

  private findInList(list: Type | null, index: number): unknown {
    const { id, lookup, outline } = this.node;
    const item = itemAt(this.doc, Y.createID(...id!));
    if (item?.parent === list && !item.deleted) return valueOf(item);
    if (lookup) return this.parent!.findElement(lookup)?.value;
    if (!list || item?.parent === list) return undefined;
    // It has another ID: the object was compacted, its insertion was reapplied too, or a record around it was moved.
    const isAlike = (value: unknown): boolean =>
      value instanceof Y.AbstractType && CURRENT.outline(value) === outline;
    const values = (): unknown[] => CURRENT.elements(list).map(({ value }) => value);
    const there = list instanceof Y.Array ? list.get(index) : values()[index];
    const alike = isAlike(there) ? [there] : values().filter(isAlike);
    if (alike.length !== 1) return undefined;
    // XML nodes have no keys. An edit of their text checks that it is unchanged.
    if (list instanceof Y.Array && (alike[0] as Type)._item!.id.client !== this.doc.clientID)
      throw unclear(this.parent!.pointer);
    return alike[0];
  }
}
