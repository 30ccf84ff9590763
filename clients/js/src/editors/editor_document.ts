// A Yjs document and an awareness for editors, which a rebuild does not replace.
// docs/internals/decisions/0140-editor-document.md has the reasons.
import type { Awareness } from "y-protocols/awareness";
import * as Y from "yjs";
import { undisturbed } from "../base/error.js";
import { editorDocuments } from "../document/duplicates.js";
import { Remote } from "../document/remote.js";
import { isolateListeners } from "../document/transactions.js";
import { deletionsFrom } from "../document/updates.js";
import { Rollback } from "../writing/rollback.js";
import { WriteLog } from "../writing/write_log.js";
import type { DataObject } from "../client/data_object.js";
import { carryKeptContent } from "../undo/kept_content.js";
import { adoptStore, separateWriter, showDifference } from "./follow.js";
import type { Translate } from "./matching_runs.js";
import { Pipe } from "./pipe.js";
import { StableAwareness } from "./stable_awareness.js";
import { StaleSteps, withinDocument } from "./stale_steps.js";
import { changesCharacters, writesContent } from "./written.js";

const documents = new WeakMap<object, EditorDocument>();

/** Returns the object's editor document, which the first call makes. React components may call it while they render. */
export function editorDocument(object: DataObject<object>): EditorDocument {
  const made = documents.get(object) ?? new EditorDocument(object);
  documents.set(object, made);
  return made;
}

/** What an editor binds to. It lasts as long as its object. */
export class EditorDocument {
  /** A second copy of the object's document. Its shared types and their observers outlast each rebuild. */
  readonly doc = new Y.Doc();
  /** The object's presence. */
  readonly awareness: Awareness;

  /** The editor has a client ID of its own, so a rejected edit of `data` leaves its IDs alone. */
  private readonly writer = separateWriter(this.doc);
  private readonly presence: StableAwareness;
  private readonly staleSteps = new StaleSteps(this.doc);
  private readonly incoming = new Pipe(this.doc);
  private outgoing!: Pipe;
  private isLocked = false;
  /** Whether the update of the transaction that is ending must wait in `outgoing`. */
  private withholdsUpdate = false;
  private isFollowing = false;
  /** Whether an observer has written since the rebuild's difference was last applied. */
  private hasStrayWrite = false;

  /** @internal Use `editorDocument`. */
  constructor(private readonly object: DataObject<object>) {
    const { doc } = this;
    editorDocuments.add(doc);
    isolateListeners(doc);
    this.presence = new StableAwareness(object, doc);
    this.awareness = this.presence as unknown as Awareness;
    Y.applyUpdate(doc, Y.encodeStateAsUpdate(object.doc));
    this.connect();
    Rollback.protect(object.doc, () => () => this.follow((id) => id, true));
    // By the time of the cleanup, Yjs has collected the deleted content.
    doc.on("afterTransaction", (transaction) => this.inspect(transaction));
    doc.on("afterTransactionCleanup", (transaction) => {
      if (transaction.origin instanceof Remote || this.isFollowing) return;
      this.outgoing.add(transaction, transaction.origin);
      if (!this.withholdsUpdate) this.outgoing.flush();
    });
    object.on("access", () => this.sendWithheld());
    object.onReplacedForEditor = (translate, keepsIds) => this.follow(translate, keepsIds);
  }

  /**
   * True if `mayWrite` is "none", if the object has ended, or if the program has set it, as for a commenter. A change that
   * types or deletes no characters then stays in `doc`, since some editors write while read-only.
   */
  get readOnly(): boolean {
    return this.isLocked || this.object.mayWrite === "none" || this.object.ended !== null;
  }
  set readOnly(value: boolean) {
    this.isLocked = value;
    this.sendWithheld();
  }

  private sendWithheld(): void {
    if (!this.readOnly) this.outgoing.flush();
  }

  private inspect(transaction: Y.Transaction): void {
    if (transaction.origin instanceof Remote) return;
    if (this.isFollowing) this.hasStrayWrite ||= writesContent(transaction);
    else this.withholdsUpdate = this.readOnly && !changesCharacters(transaction);
  }

  /** Joins `doc` to the object's current document. */
  private connect(): void {
    const shared = this.object.doc;
    const outgoing = (this.outgoing = new Pipe(shared));
    WriteLog.of(shared).hot.editor = this.writer;
    shared.on("afterTransactionCleanup", (transaction) => {
      if (outgoing !== this.outgoing || outgoing.hasMade(transaction)) return;
      // An editor's undo tracks local transactions without an origin.
      const { origin } = transaction;
      this.incoming.add(transaction, origin instanceof Remote ? origin : new Remote(null));
      if (!this.isFollowing) this.incoming.flush();
    });
  }

  /** Makes `doc` equal to the object's rebuilt document. `keepsIds`: the hub's content has the same IDs in both. */
  private follow(translate: Translate, keepsIds: boolean): void {
    const { doc, object } = this;
    const next = new Y.Doc();
    Y.applyUpdate(next, Y.encodeStateAsUpdate(object.doc));
    if (keepsIds) keepDeletedContent(doc, next);
    else this.staleSteps.forget();
    // Observers may write to the object, and `next` would lack that.
    this.connect();
    this.isFollowing = true;
    let pairs = showDifference(doc, next, translate);
    if (this.hasStrayWrite) {
      console.warn(
        `syncline: ${object.url}: an observer of the editor document has written during a rebuild, and the write was undone: write after the observer has returned`,
      );
      pairs = showDifference(doc, next, translate);
    }
    adoptStore(doc, next, pairs);
    this.isFollowing = this.hasStrayWrite = false;
    this.writer.renew();
    this.staleSteps.correctKnown();
    this.incoming.flush();
    undisturbed(() => this.presence.connect());
  }
}

/** Gives `doc` the deleted content that `before` keeps for an editor's undo. */
function keepDeletedContent(before: Y.Doc, doc: Y.Doc): void {
  const none = deletionsFrom([]);
  carryKeptContent({
    before,
    doc,
    runsIn: (old) =>
      withinDocument(old, doc).map(({ client, clock, len }) => ({
        clock,
        len,
        to: Y.createID(client, clock),
      })),
    undeleted: none,
    yielded: none,
  });
}
