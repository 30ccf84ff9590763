// The ledger itself: who put and took each token, and so which tokens a copy must and may have.
//
// The model does not merge. It knows only that one edit precedes another if the same writer made
// both, or if the hub had the first when the second's writer last synced. Other edits are concurrent.
import { INITIAL, isInvalid, isWithin, kindOf, nodesOf, storedAt, tokensOf } from "./board.mjs";
import { countTokens, effectsOf } from "./effects.mjs";

/** A broken promise. Two faults with the same `kind` count as the same when a script is shrunk. */
export class Fault extends Error {
  constructor(kind, details) {
    super(`${kind}: ${details}`);
    this.kind = kind;
  }
}

const precedes = (a, b) => a.time < b.time && !a.mayBeLost && (a.writer === b.writer || a.delivered <= b.basis);
const has = (list, token) => list.some((found) => found.token === token);

/** Makes two concurrent creations of one member ordinary writes, of which one wins. */
function contest(a, b) {
  if (precedes(a, b) || precedes(b, a)) return;
  const contested = a.created.filter((place) => b.created.includes(place));
  for (const each of [a, b]) each.destroyed.push(...contested);
}

export class Ledger {
  time = 0;
  edits = [];
  /** When the hub was last restored. A copy from before may hold content that the hub has lost. */
  restoredAt = 0;
  /** Whether the point and a card have hidden members, so that replacing or moving them is rejected. */
  hasSecrets = false;
  /** By token: `{ token, place, register, puts, takes }`. Each put and take names its `edit`. */
  #entries = new Map();
  #syncedAt = new Map();
  /** The tokens whose rejection a writer was told. */
  #reported = new Set();

  constructor() {
    this.record("creator", effectsOf({}, INITIAL));
    this.synced("creator");
  }

  /** The time up to which `writer` has every edit that the hub has. */
  basisOf(writer) {
    return this.#syncedAt.get(writer) ?? 2;
  }

  /** Notes that `writer` and the hub have each other's edits. */
  synced(writer) {
    this.#syncedAt.set(writer, ++this.time);
    for (const edit of this.editsOf(writer)) edit.delivered = Math.min(edit.delivered, this.time);
  }

  editsOf(writer) {
    return this.edits.filter((edit) => edit.writer === writer);
  }

  /**
   * Adds an edit with the `effects` of effects.mjs. Events may later set two flags on it:
   * `mayBeLost` if the promise does not cover it, and `mayBeRejected` if a report excuses it.
   */
  record(writer, effects, { basis = this.basisOf(writer), replaces, dependent, isUndo, turn } = {}) {
    const touched = [...effects.puts, ...effects.takes];
    const invalid = effects.puts.some(({ token }) => isInvalid(token));
    const isRejectable = ({ token }) => this.#entries.get(token).puts.some(({ edit }) => edit.mayBeRejected);
    // The hub also rejects the other insertions into that list which it gets with a move.
    const meetsSecrets = this.hasSecrets && (effects.destroyed.includes("point") || touched.some(({ place }) => isWithin(place, "cards")));
    const mayBeRejected =
      invalid || meetsSecrets || basis < this.restoredAt || touched.some(({ guarded }) => guarded) || (dependent && effects.takes.some(isRejectable));
    const edit = { ...effects, writer, basis, replaces, isUndo, turn, invalid, mayBeRejected, time: ++this.time, delivered: Infinity };
    if (turn) this.#joinTurn(edit);
    for (const { token, place, register, count, copy } of effects.puts) {
      if (!this.#entries.has(token)) this.#entries.set(token, { token, place, register, puts: [], takes: [] });
      const { puts } = this.#entries.get(token);
      // Rewriting one of two copies leaves two copies.
      puts.push({ edit, count, copy: puts.length > 0 && (copy || puts.some((put) => put.copy)) });
    }
    for (const { token, all } of effects.takes) this.#entries.get(token).takes.push({ edit, all });
    // Creations merge, but an undo that restores a container is an ordinary write of its member.
    for (const other of this.edits) if (isUndo || other.isUndo || other.isResent) contest(other, edit);
    this.edits.push(edit);
    return edit;
  }

  /** Notes that a restored hub has lost the containers of `edit`. Clients resend them as they are, so they do not merge. */
  resent(edit) {
    edit.isResent = true;
    for (const other of this.edits) if (other !== edit && other.delivered === Infinity) contest(other, edit);
  }

  /** Only the net change of a turn is sent. So an edit shares its fate with those of its turn whose values it changes. */
  #joinTurn(edit) {
    edit.group = [edit];
    const isContinued = ({ puts, created, destroyed }) =>
      puts.some(({ token }) => has(edit.takes, token)) || [...created, ...destroyed].some((place) => edit.puts.some((put) => isWithin(put.place, place)));
    for (const other of this.edits.filter((earlier) => earlier.turn === edit.turn && isContinued(earlier))) {
      if (!edit.group.includes(other)) edit.group.push(...other.group);
    }
    const mayBeRejected = edit.group.some((each) => each.mayBeRejected);
    for (const each of edit.group) {
      each.group = edit.group;
      each.mayBeRejected = mayBeRejected;
      each.mayBeLost ||= mayBeRejected && each !== edit;
    }
  }

  /** Notes a write that its author was told is rejected. */
  report(writer, { root, path, content, pathOnly }) {
    if (root !== "data" || path.length === 0) throw new Fault("report without a path", `${writer} got ${JSON.stringify({ root, path, content })}`);
    const tokens = pathOnly
      ? this.editsOf(writer).flatMap(({ puts }) => puts).filter(({ place }) => isWithin(place, path[0])).map(({ token }) => token)
      : this.tokensIn({ path, content });
    for (const token of tokens) this.#reported.add(token);
  }

  /** The tokens in the content of a rejected write. */
  tokensIn({ path, content }) {
    const words = JSON.stringify(content ?? null);
    return [...this.#entries.values()].filter(({ token, place }) => isWithin(place, path[0]) && mentions(words, token, content)).map(({ token }) => token);
  }

  /** Checks what holds for every copy at any time: it has all its members, and each token is in its place. */
  inspect(copy, whose) {
    for (const { layout, value, place } of nodesOf(copy)) {
      if ((value ?? null) === null && !layout.optional) throw new Fault("missing member", `${whose} has no ${place}`);
      if (layout.length && value.length !== layout.length) throw new Fault("wrong length", `${whose} has ${place} = ${JSON.stringify(value)}`);
    }
    for (const { token, place } of tokensOf(copy)) {
      const written = this.#entries.get(token)?.place;
      if (!written) throw new Fault("unknown token", `${whose} has ${JSON.stringify(token)} at ${place}`);
      if (written !== place) throw new Fault("misplaced", `${whose} has ${token} at ${place}; it was written to ${written}`);
    }
  }

  /** Checks the promise on the hub's Y.Map, or that of `whose`, once it has every edit. */
  audit(data, whose = "the hub") {
    const copy = data.toJSON();
    this.inspect(copy, whose);
    this.#auditKinds(data, copy);
    const present = countTokens(copy);
    for (const entry of this.#entries.values()) {
      const { token, place } = entry;
      const count = present.get(token)?.count ?? 0;
      const most = this.#most(entry);
      if (count > most) throw new Fault(most === 0 ? "removal lost" : "duplicated", `${whose} has ${count} of ${token} at ${place}`);
      if (count === 0 && this.#isRequired(entry, present)) {
        throw new Fault(this.#reported.has(token) ? "wrongly rejected" : "lost", `${whose} has no ${token} at ${place}`);
      }
    }
    this.#auditReplacements(present);
  }

  #auditKinds(data, copy) {
    for (const { layout, value, place, path, plain } of nodesOf(copy)) {
      if (value === undefined) continue;
      const isEdited = () => this.edits.slice(1).some(({ puts, takes }) => [...puts, ...takes].some((found) => isWithin(found.place, place)));
      const expected = plain || (layout.type === "string" && !isEdited()) ? "plain" : layout.kind;
      const stored = kindOf(storedAt(data, path));
      if (expected && stored !== expected) throw new Fault("wrong kind", `${place} is stored as ${stored}, not as ${expected}`);
    }
  }

  /** Of concurrent replacements of one element, only one may stay. */
  #auditReplacements(present) {
    const isOriginal = (token) => this.#entries.get(token).puts.length === 1;
    const stayed = this.edits.filter(({ replaces }) => replaces?.inPlace && present.has(replaces.by) && isOriginal(replaces.by) && isOriginal(replaces.token));
    for (const { replaces } of stayed) {
      const rivals = stayed.filter((other) => other.replaces.token === replaces.token).map((other) => other.replaces.by);
      if (rivals.length > 1) throw new Fault("replaced twice", `${rivals.join(" and ")} both stand for ${replaces.token}`);
    }
  }

  /** How often a token may be there: once, and once more for each concurrent move or restoration. */
  #most({ puts, takes }) {
    const certain = takes.filter(({ edit, all }) => all && !edit.mayBeLost && !edit.mayBeRejected);
    const isTaken = (put) =>
      certain.some(({ edit }) => precedes(put.edit, edit) || (put === puts[0] && put.edit !== edit && !(puts[1]?.edit.time < edit.time)));
    const left = puts.filter((put) => !isTaken(put));
    return left.reduce((sum, { copy, count }) => sum + (copy ? count : 0), 0) + (left.some(({ copy }) => !copy) ? 1 : 0);
  }

  #isRequired(entry, present) {
    // A missing record is judged by its own token.
    const containers = entry.place.split("/").filter((step) => step.startsWith("#")).map((step) => step.slice(1));
    if (containers.some((name) => name !== entry.token && !present.has(name))) return false;
    if (this.#reported.has(entry.token) && entry.puts.some(({ edit }) => edit.mayBeRejected)) return false;
    return entry.puts.some(({ edit }) => !edit.mayBeLost && !this.edits.some((other) => this.#mayRemove(other, edit, entry)));
  }

  /** The elements in whose place `token` stands. It yields to a rival write of any of them (decision 0075). */
  #replacedBy(token) {
    const { replaces } = this.#entries.get(token).puts[0].edit;
    return replaces?.by === token ? [replaces.token, ...this.#replacedBy(replaces.token)] : [];
  }

  /** The promise: only a later or concurrent write of the same value, or of one that contains it, removes a token. */
  #mayRemove(other, edit, { token, place, register }) {
    const replaced = this.#replacedBy(token);
    if (other === edit || precedes(other, edit)) return false;
    // A rejected write removes nothing. But a report need not list a rejected value that was overwritten.
    // The hub judges the writes of an undo one by one.
    if (other.invalid && !other.isUndo && !edit.mayBeRejected) return false;
    if (replaced.some((old) => has(other.takes, old))) return true;
    // An undo restores a replaced element by replacing it in turn.
    const isRestoredOver = (taken) => this.#replacedBy(taken.token).includes(token) && has(other.takes, taken.token);
    if (edit.isUndo && edit.takes.some(isRestoredOver)) return true;
    if (has(other.puts, token)) return false;
    // `edit` has seen the write that first put a token which it overwrote, but maybe not a later rewrite.
    const wasSeen = (rival) => has(edit.takes, rival.token) && this.#entries.get(rival.token).puts[0].edit === other;
    return (
      has(other.takes, token) ||
      other.destroyed.some((container) => isWithin(place, container)) ||
      (register && other.puts.some((rival) => rival.place === place && !wasSeen(rival)))
    );
  }
}

/** Whether the rejected `content`, whose JSON text is `words`, has the token. */
function mentions(words, token, content) {
  if (token.length === 1) return typeof content === "string" ? content.includes(token) : new RegExp(`"(notes|memo|summary)":"[^"]*${token}`).test(words);
  return words.includes(token.startsWith("(") ? token.slice(1, -1) : `"${token}"`);
}
