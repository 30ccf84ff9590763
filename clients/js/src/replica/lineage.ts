// Which object a replica's document belongs to: one that began here, or an incarnation of the hub's.
import * as Y from "yjs";
import { undisturbed } from "../base/error.js";
import type { Metadata, Subscribed } from "../protocol/metadata.js";
import { ANONYMOUS, letsAnyoneAdminister } from "../protocol/rules.js";
import { isOpenRoom, isUnusedRoom, rulesOf } from "../document/creation.js";
import type { Creation } from "../document/creation.js";
import {
  baseOf,
  clocksOf,
  mark,
  markedIncarnation,
  stateOf,
  successorMark,
} from "../document/incarnation.js";
import { Remote } from "../document/remote.js";
import { emptied, idsOf } from "../document/updates.js";
import { creationsIn } from "../writing/tentative/marks.js";
import { plainEdit } from "../queue/edit.js";
import type { Json } from "../protocol/codec.js";
import type { Outbox } from "../queue/outbox.js";
import type { Compaction } from "../recovery/compaction.js";
import type { Inbox } from "./inbox.js";
import type { Replica } from "./replica.js";
import type { Wire } from "./wire.js";

/** Whether any copy may create the object again, with any settings (docs/internals/decisions/0137-lost-objects.md). */
function hasNoRightsToKeep({ owner, access, durable }: Metadata): boolean {
  const isPublic = access === "open" && ["", ANONYMOUS].includes(owner);
  return !durable || isPublic || letsAnyoneAdminister(access);
}

export class Lineage {
  /** Set while the hub has not confirmed that the object exists. */
  creation: Creation | null = null;
  /** Empty until the hub has confirmed the object. Only `mark` sets it. */
  incarnation = "";

  constructor(
    private readonly copy: Pick<
      Replica,
      "doc" | "confirmedDoc" | "rights" | "journal" | "selection"
    >,
    private readonly wire: Wire,
    private readonly url: string,
    private readonly inbox: Inbox,
    private readonly outbox: Outbox,
  ) {}

  /** Whether the hub has ever confirmed the object, in this session or a stored one. */
  get confirmed(): boolean {
    return this.incarnation !== "";
  }

  /** Makes this the replica of an object that does not exist yet. */
  propose(creation: Creation): void {
    this.creation = creation;
    const { schema, durable } = creation;
    const access = rulesOf(creation);
    this.copy.rights.learn({ owner: this.wire.identity, access, schema, durable, mayWrite: "all" });
    this.inbox.apply([creation.state]);
    this.copy.journal?.proposed(creation);
    this.wire.touch(this.url);
  }

  /** The request that creates a lost object from this copy. Null if the copy must wait for the owner's. */
  recreation(wanted: Creation): Creation | null {
    const { doc, rights, selection } = this.copy;
    const { identity } = this.wire;
    const { owner, access, schema, durable } = rights.metadata;
    // A hub of 0.7 has left out the version 1, and a new set without one has version 2.
    const rules = (typeof access === "object" ? { version: 1, ...access } : access) as Json;
    if (hasNoRightsToKeep(rights.metadata))
      return { ...wanted, access: wanted.access ?? rules, state: stateOf(doc) };
    if ((owner || ANONYMOUS) !== (identity || ANONYMOUS) || selection.view !== "") return null;
    const mark = emptied([{ client: successorMark(this.url, this.incarnation), from: 0, to: 1 }]);
    // The queued edits follow one by one, so that an invalid one does not fail the creation.
    const state = Y.mergeUpdates([stateOf(this.copy.confirmedDoc), mark]);
    // The owner may have removed the invited and the members that `open` names.
    return { ...wanted, access: rules, schema, durable, invite: [], state };
  }

  /** Whether `answer` is about an unwritten Yjs room that a creation has to replace: with the rules of `open`, or of a lost object. */
  mustReplace(answer: Subscribed, wanted: Creation | null): boolean {
    if (!isOpenRoom(answer) || !isUnusedRoom(answer)) return false;
    const isLost =
      this.isReplacedBy(answer.position.incarnation) &&
      !hasNoRightsToKeep(this.copy.rights.metadata);
    // With a token, the hub's default is private.
    return isLost || (wanted !== null && (wanted.access !== null || this.wire.link.hasToken));
  }

  /** Whether the owner has created the hub's object from another copy of this incarnation, so that both have the same IDs. */
  hasReturned({ owner, position }: Subscribed, clocks: Map<number, number>): boolean {
    const { incarnation } = position;
    return (
      incarnation !== this.incarnation &&
      incarnation === baseOf(incarnation) &&
      owner === this.copy.rights.metadata.owner &&
      clocks.has(successorMark(this.url, this.incarnation))
    );
  }

  /** Whether the hub's `incarnation` is of another object than the one that it had confirmed. */
  isReplacedBy(incarnation: string): boolean {
    return this.confirmed && baseOf(this.incarnation) !== baseOf(incarnation);
  }

  /** Gives up creating the lost object again, and returns true. Copies that may all do so merge instead. */
  yieldsToNewObject(): boolean {
    if (!hasNoRightsToKeep(this.copy.rights.metadata)) this.creation = null;
    return !this.creation;
  }

  /** False if the document began with content of its own, which the hub's object never had. */
  beganAsHubObject(compaction: Compaction | null, clocks: Map<number, number>): boolean {
    const { creation } = this;
    if (!creation || (compaction && this.confirmed)) return true;
    const end = (client: number): number =>
      (compaction ? compaction.ids?.end(client) : clocks.get(client)) ?? 0;
    return creation.orOpen && idsOf(creation.state).every(({ client, to }) => to <= end(client));
  }

  /** The incarnation that the document's IDs belong to, if the hub has `incarnation`. Empty if it is not known. */
  incarnationAt(incarnation: string): string {
    const base = baseOf(incarnation);
    // A copy that `open` made offline has the object's first IDs, if both began with the same content.
    return (
      this.incarnation ||
      (this.creation?.orOpen ? base : markedIncarnation(this.copy.doc, this.url, base))
    );
  }

  /** Makes the initial content of `open` the first edit of an object that exists. */
  fill(wanted: Creation | null): void {
    const creation = this.creation ?? (clocksOf(this.copy.doc).size === 0 ? wanted : null);
    if (!creation?.orOpen) return;
    this.creation = null;
    this.inbox.apply([creation.state]);
    // It is relayed, since other clients derive the same client ID from the same content.
    const edit = {
      ...plainEdit(creation.state),
      marks: creationsIn(creation.state),
      relayed: true,
    };
    const item = this.outbox.add(edit, this.outbox.items[0], { number: 0 });
    this.copy.journal?.queued(item, this.copy.doc);
  }

  mark(doc: Y.Doc, incarnation: string): void {
    this.incarnation = incarnation;
    undisturbed(() => mark(doc, this.url, incarnation, new Remote(null)));
  }
}
