// The ledger itself: who put and took each token, and so which tokens a copy must and may have.
//
// The model does not merge. It knows only that one edit precedes another if the same writer made
// both, or if the hub had the first when the second's writer last synced. Other edits are concurrent.
import { Tree } from "@syncline/client";
import { DEFAULTS, INITIAL, isInvalid, isWithin, kindOf, nodesOf, SEATS_MAX, storedAt, tokensOf } from "./board.mjs";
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
/** Tabs of one user see each other's unsent edits. */
export const userOf = (writer) => writer.replace(/^(\D+)2$/, "$1");

/** Such an edit creates a text, if the summary is still a plain string. */
const editsSummary = ({ puts, takes }) => [...puts, ...takes].some(({ place }) => isWithin(place, "summary"));

/** Whether `place` is in a container or record that `edit` has made. */
const isInside = (place, edit) =>
  [...edit.created, ...edit.destroyed].some((container) => isWithin(place, container)) ||
  edit.puts.some((put) => place.startsWith(`${put.place}/`)) ||
  (isWithin(place, "summary") && editsSummary(edit));

/** Whether an edit writes, and removes an element that `other` may have moved. If that is rejected, the original is back. */
function movesOn({ puts, takes }, other) {
  // A change of a counter or of a plain value takes its tokens too, but puts no copy of them.
  const isElement = ({ token, register }) => !register && !puts.some((put) => put.token === token && !put.copy);
  return puts.length > 0 && other.takes.some(({ register }) => !register) && takes.some((taken) => isElement(taken) && has(other.puts, taken.token));
}

/** Whether the records around a token are there. A missing record is judged by its own token. */
function hasRecords({ token, place }, present) {
  const records = place.split("/").filter((step) => step.startsWith("#")).map((step) => step.slice(1));
  return records.every((name) => name === token || present.has(name));
}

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
  hasSchema = false;
  /** Peers declare no moves. */
  hasHub = true;
  /** A tab cannot divide another tab's turn, so it rejects all of one with an outdated move. */
  hasTabs = false;
  /** The writers have strict lists. No move excuses anything, and fewer removals do. */
  isStrict = false;
  /** The object is restored into the running hub. */
  hasRestores = false;
  /** The writers whose identity was erased. An alias now holds their client IDs. */
  erased = new Set();
  /** The containers that a release has moved or deleted. An edit's writes elsewhere arrive, and those in them are reported. */
  retired = new Set();
  /** The hub has forgotten what was deleted. */
  wasCompacted = false;
  /** By token: `{ token, place, register, puts, takes }`. Each put and take names its `edit`. */
  #entries = new Map();
  #syncedAt = new Map();
  /** The tokens whose rejection a writer was told. */
  #reported = new Set();
  /** "USER MEMBER" for each top-level member in which a user was told of a rejected write. */
  #told = new Set();
  /** The `{ place, time }` of the rule that now denies writes, or null. */
  #lock = null;
  #summaryLostAt = 0;

  constructor() {
    this.record("creator", effectsOf({}, INITIAL)).mayBeRejected = false;
    this.synced("creator");
  }

  /** The time up to which `writer` has every edit that the hub has. */
  basisOf(writer) {
    return this.#syncedAt.get(writer) ?? 2;
  }

  /** Notes that `writer` and the hub have each other's edits. */
  synced(writer) {
    this.flushed(writer);
    this.#syncedAt.set(writer, this.time);
  }

  /** Notes that the hub has answered all edits of `writer`, whose copy may still be behind. */
  flushed(writer) {
    this.time++;
    for (const edit of this.editsOf(writer).filter(({ delivered }) => delivered === Infinity)) {
      edit.delivered = this.time;
      // The rule was in force for as long as the edit could reach the hub.
      if (this.#lock?.time < edit.time && !edit.isByOwner && !edit.mayBeLost) edit.deniedAt = this.#lock.place;
    }
  }

  /** Notes that the rules deny the writers' edits at `place`, until `unlock`. */
  lock(place) {
    this.#lock ??= { place, time: ++this.time };
  }

  unlock() {
    this.#lock = null;
  }

  /** The tokens that any tab of `writer`'s user has taken. */
  takenBy(writer) {
    return this.edits.filter((edit) => userOf(edit.writer) === userOf(writer)).flatMap(({ takes }) => takes.map(({ token }) => token));
  }

  editsOf(writer) {
    return this.edits.filter((edit) => edit.writer === writer);
  }

  /**
   * Adds an edit with the `effects` of effects.mjs. Events may later set two flags on it:
   * `mayBeLost` if the promise does not cover it, and `mayBeRejected` if a report excuses it.
   * `isCompound`: it may do more than one change.
   */
  record(writer, effects, { basis = this.basisOf(writer), replaces, dependent, isUndo, turn, isStock, isCompound } = {}) {
    const touched = [...effects.puts, ...effects.takes];
    const invalid = effects.puts.some(({ token }) => isInvalid(token));
    const isRejectable = ({ token }) => this.#entries.get(token).puts.some(({ edit }) => edit.mayBeRejected);
    // The hub also rejects the other insertions into that list which it gets with a move.
    const meetsSecrets = this.hasSecrets && (effects.destroyed.includes("point") || touched.some(({ place }) => isWithin(place, "cards")));
    const unanswered = this.edits.filter((other) => other.mayBeRejected && other.delivered === Infinity && userOf(other.writer) === userOf(writer));
    const isInRejectable = touched.some(({ place }) => unanswered.some((other) => isInside(place, other))) || (!this.isStrict && unanswered.some((other) => movesOn(effects, other)));
    // The hub rejects a move whose source has changed, with the rest of its edit and what has no place without it.
    const moves = ({ puts, takes }) => puts.some(({ token, register }) => !register && has(takes, token) && !token.startsWith("vote"));
    const isBehindMove = this.edits.some(
      (other) => other.delivered === Infinity && userOf(other.writer) === userOf(writer) && moves(other) && touched.some(({ place }) => isInside(place, other)),
    );
    const goesWithMove = this.hasHub && !this.isStrict && (isBehindMove || (isCompound && moves(effects)));
    const mayBeRejected =
      goesWithMove || this.erased.has(writer) || invalid || meetsSecrets || isInRejectable || basis < this.restoredAt || touched.some(({ guarded }) => guarded) || (dependent && effects.takes.some(isRejectable));
    const edit = { ...effects, writer, basis, replaces, isUndo, turn, isStock, invalid, mayBeRejected, time: ++this.time, delivered: Infinity };
    const wholeTurn = turn && this.hasTabs ? [edit, ...this.edits.filter((other) => other.turn === turn)] : [];
    const archives = ({ puts, takes }) => takes.length > 0 && puts.some(({ place }) => isWithin(place, "archive"));
    if (wholeTurn.length > 1 && wholeTurn.some((each) => moves(each) || archives(each))) for (const each of wholeTurn) each.mayBeRejected = true;
    // A turn's earlier writes in a moved element are sent only as a part of its copy.
    const sources = archives(edit) ? [...edit.declared, ...edit.destroyed] : edit.declared;
    const isMovedAlong = (other) => other.turn === turn && [...other.puts, ...other.takes].some(({ place }) => sources.some((element) => isWithin(place, element)));
    if (turn && this.hasHub) for (const other of this.edits.filter(isMovedAlong)) other.mayBeRejected = true;
    if (turn) this.#joinTurn(edit);
    for (const { token, place, register, count, copy, cause } of effects.puts) {
      if (!this.#entries.has(token)) this.#entries.set(token, { token, place, register, puts: [], takes: [] });
      const { puts } = this.#entries.get(token);
      // Rewriting one of two copies leaves two copies. So does rewriting a plain value that another writer moves.
      const leavesTwo = (put) => put.copy || (cause && put.cause && put.cause !== cause && !precedes(put.edit, edit));
      puts.push({ edit, count, cause, copy: puts.length > 0 && (copy || puts.some(leavesTwo)) });
    }
    for (const { token, all } of effects.takes) this.#entries.get(token).takes.push({ edit, all });
    // Creations merge, but an undo that restores a container is an ordinary write of its member.
    for (const other of this.edits) if (isUndo || other.isUndo || other.isResent) contest(other, edit);
    this.edits.push(edit);
    if (basis < this.#summaryLostAt || this.edits.some((other) => other.delivered === Infinity && other.time < this.#summaryLostAt)) this.#contestSummary();
    return edit;
  }

  /** As `resent`, for the text that the summary had become. */
  resentSummary() {
    this.#summaryLostAt = ++this.time;
    this.#contestSummary();
  }

  #contestSummary() {
    const edits = this.edits.slice(1).filter(editsSummary);
    if (new Set(edits.map(({ writer }) => writer)).size > 1) for (const edit of edits) edit.mayBeLost = true;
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
    // A copy reports the filler of "short logs" if a restore has taken it from the hub.
    if (root === "filler") return;
    if (root !== "data" || path.length === 0) throw new Fault("report without a path", `${writer} got ${JSON.stringify({ root, path, content })}`);
    const tokens = pathOnly
      ? this.editsOf(writer).flatMap(({ puts }) => puts).filter(({ place }) => isWithin(place, path[0])).map(({ token }) => token)
      : this.tokensIn({ path, content });
    for (const token of tokens) this.#reported.add(token);
    this.#told.add(`${userOf(writer)} ${path[0]}`);
  }

  /** The tokens in the content of a rejected write. */
  tokensIn({ path, content }) {
    const words = JSON.stringify(content ?? null);
    return [...this.#entries.values()].filter(({ token, place }) => isWithin(place, path[0]) && mentions(words, token, content)).map(({ token }) => token);
  }

  /** Checks what holds for every copy at any time: it has all its members, and each token is in its place. */
  inspect(copy, whose) {
    for (const { layout, value, place } of nodesOf(copy)) {
      if ((value ?? null) === null && !layout.optional && !layout.versioned) throw new Fault("missing member", `${whose} has no ${place}`);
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
    this.#auditTree(copy.outline, whose);
    this.auditDenied(copy);
    const present = countTokens(copy);
    for (const edit of this.edits) if (edit.mayBeRejected || edit.mayBeLost) this.#auditWhole(edit, present, whose);
    for (const entry of this.#entries.values()) {
      const { token, place } = entry;
      const count = present.get(token)?.count ?? 0;
      const most = this.#most(entry);
      if (count > most) throw new Fault(most === 0 ? "removal lost" : "duplicated", `${whose} has ${count} of ${token} at ${place}`);
      const untold = count > 0 && this.#untoldRemover(entry);
      if (untold) throw new Fault("removal lost", `${whose} has ${token} at ${place} again after a move, and ${untold} got no report`);
      if (count === 0 && this.#isRequired(entry, present)) {
        throw new Fault(this.#reported.has(token) ? "wrongly rejected" : "lost", `${whose} has no ${token} at ${place}`);
      }
    }
    this.#auditReplacements(present);
    if (this.isStrict && !this.wasCompacted) for (const member of Object.keys(DEFAULTS)) this.#auditDefault(member, present);
  }

  /** If only defaults have created `member`, a late one must not restore a token that was deleted. */
  #auditDefault(member, present) {
    const isCertain = (edit) => !edit.mayBeLost && !edit.mayBeRejected;
    const isDefault = (edit) => isCertain(edit) && edit.defaults?.includes(member);
    if (this.edits.some((edit) => edit.destroyed.includes(member) || (edit.created.includes(member) && !isDefault(edit)))) return;
    const entries = [...this.#entries.values()].filter(({ place }) => isWithin(place, member));
    const defaults = entries.filter(({ puts }) => puts.every(({ edit }) => isDefault(edit)));
    // If none of them is left, a list may be a queue. If more was added too, any first default seems to have been longer.
    if ((Array.isArray(DEFAULTS[member]) || entries.length > defaults.length) && defaults.every(({ takes }) => takes.length > 0)) return;
    for (const { token, place, takes, puts } of defaults) {
      // A deletion in the late default itself need not reach the first one.
      const isFirst = (own) => puts.every(({ edit }) => edit === own || own.delivered <= edit.heldUntil);
      const isInFirst = ({ writer, time }) => puts.every(({ edit }) => edit.writer !== writer || edit.delivered < time || isFirst(edit));
      const removal = present.has(token) && takes.find(({ edit, all }) => all && isCertain(edit) && isInFirst(edit));
      if (removal) throw new Fault("default restored", `the hub has ${token} at ${place}, which ${removal.edit.writer} has deleted`);
    }
  }

  /** Checks that each writer who has removed one of these tokens, which a release has moved to another member, was told. */
  auditMoved(tokens) {
    for (const { token, place } of tokens) {
      const { puts, takes } = this.#entries.get(token);
      const untold = puts.length === 1 && takes.find(({ edit }) => !edit.isByOwner && !edit.mayBeLost && !this.#wasTold(edit.writer, place));
      if (untold) throw new Fault("removal lost", `a release has moved ${token} from ${place}, and its remover ${untold.edit.writer} got no report`);
    }
  }

  /** Checks that the hub's content has no value that the schema or the rules forbid. This holds at any time. */
  auditDenied(copy) {
    for (const { token, place } of tokensOf(copy)) {
      const isDenied = isInvalid(token) || this.#entries.get(token)?.puts.every(({ edit }) => edit.deniedAt === place);
      if (isDenied) throw new Fault("denied value stored", `the hub has ${token} at ${place}`);
    }
    if (this.hasSchema && copy.seats?.length > SEATS_MAX) throw new Fault("denied value stored", `the hub has seats = ${JSON.stringify(copy.seats)}`);
  }

  /** Checks that all of `edit` has happened, or none of it. A token shows which, unless another edit can explain its state. */
  #auditWhole(edit, present, whose) {
    const [puts, takes] = [edit.puts, edit.takes.filter(({ all }) => all)].map((found) => found.map(({ token }) => this.#entries.get(token)));
    const isThere = (entry) => present.has(entry.token) && entry.puts.slice(1).every((put) => isCarried(entry.token, put.edit));
    const isGone = (entry, putter) =>
      !present.has(entry.token) && hasRecords(entry, present) && !this.edits.some((other) => other !== edit && this.#mayRemove(other, putter, entry));
    const isCertain = (put) => !put.edit.mayBeLost && !put.edit.mayBeRejected;
    const wasRemoved = (entry) => !mayCancel(edit, entry.puts[0].edit) && isCertain(entry.puts[0]) && entry.puts.some((put) => isCertain(put) && isGone(entry, put.edit));
    const done = puts.find((entry) => entry.puts[0].edit === edit && isThere(entry)) ?? takes.find(wasRemoved);
    const undone = puts.find((entry) => isGone(entry, edit) && !isCarried(entry.token, edit)) ?? takes.find((entry) => !has(edit.puts, entry.token) && isThere(entry));
    if (!done || !undone) return;
    const spansRestore = this.hasRestores && this.editsOf("operator").some(({ time }) => edit.basis < time && time < edit.delivered);
    if ((spansRestore || this.retired.has(undone.place.split("/")[0])) && this.#wasTold(edit.writer, undone.place)) return;
    const describe = ({ token, place }) => `${present.has(token) ? "" : "no "}${token} at ${place}`;
    throw new Fault("half an edit", `${whose} has ${describe(done)}, but ${describe(undone)}`);
  }

  #auditTree(nodes, whose) {
    const tree = new Tree(nodes);
    const shown = tree.children();
    for (const id of shown) shown.push(...tree.children(id));
    if (shown.length !== Object.keys(nodes).length) throw new Fault("hidden node", `${whose} shows only ${shown} of ${JSON.stringify(nodes)}`);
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
  #most({ token, puts, takes }) {
    const certain = takes.filter(({ edit, all }) => all && !edit.mayBeLost && !edit.mayBeRejected);
    // An unsent vote must not bring back one that a restore has undone.
    const isRestored = (edit, put) => edit.writer === "operator" && isCarried(token, put.edit) && !has(edit.puts, token);
    const isTaken = (put) =>
      certain.some(({ edit }) => precedes(put.edit, edit) || isRestored(edit, put) || (put === puts[0] && put.edit !== edit && !(puts[1]?.edit.time < edit.time)));
    const left = puts.filter((put) => !isTaken(put));
    return left.reduce((sum, { copy, count }) => sum + (copy ? count : 0), 0) + (left.some(({ copy }) => !copy) ? 1 : 0);
  }

  /** The writer who removed a record, or a token from one, if only declared moves have brought it back and she was not told. */
  #untoldRemover({ token, place, register, puts, takes }) {
    const records = puts.slice(1).map(({ edit }) => edit.declared.find((element) => isWithin(place, element)));
    if (register || records.includes(undefined)) return undefined;
    // A client looks for the copy of a plain value only when it catches up.
    const plain = records.filter((record) => !/^(cards|rows)\/#[^/]*$/.test(record));
    const removesUnknown = (edit) => !edit.isOffline && plain.some((record) => record === place || edit.destroyed.includes(record));
    const isExcused = (edit) => edit.mayBeLost || edit.mayBeRejected || edit.isStock || edit.isByOwner || removesUnknown(edit);
    const removers = takes.filter(({ edit, all }) => all && !has(edit.puts, token) && !isExcused(edit)).map(({ edit }) => edit.writer);
    return removers.find((writer) => !this.#wasTold(writer, place));
  }

  #wasTold(writer, place) {
    return this.#told.has(`${userOf(writer)} ${place.split("/")[0]}`);
  }

  #isRequired(entry, present) {
    if (!hasRecords(entry, present)) return false;
    if (this.#reported.has(entry.token) && entry.puts.some(({ edit }) => edit.mayBeRejected)) return false;
    return entry.puts.some(({ edit }) => !edit.mayBeLost && !this.edits.some((other) => this.#mayRemove(other, edit, entry)));
  }

  /** The elements in whose place `token` stands. It yields to a rival write of any of them (decision 0075). */
  #replacedBy(token) {
    const { replaces } = this.#entries.get(token).puts[0].edit;
    return replaces?.by === token ? [replaces.token, ...this.#replacedBy(replaces.token)] : [];
  }

  /** Whether what `edit` does at `place` is certain to be rejected. Another edit may overwrite its invalid half first. */
  #isRejectedAt(edit, place) {
    const isFinal = (put) => put.place === place || !this.edits.some((other) => this.#mayRemove(other, edit, put));
    return edit.invalid && edit.puts.some((put) => isInvalid(put.token) && isFinal(put));
  }

  /** The promise: only a later or concurrent write of the same value, or of one that contains it, removes a token. */
  #mayRemove(other, edit, { token, place, register }) {
    const replaced = this.#replacedBy(token);
    if (other === edit || precedes(other, edit)) return false;
    // A restore may win over an unsent edit only with a report, except over a token that the edit only writes again.
    if (other.writer === "operator" && Math.min(edit.delivered, edit.heldUntil ?? Infinity) >= other.time && !has(edit.takes, token)) return false;
    // A rejected write removes nothing. But a report need not list a rejected value that was overwritten.
    if (!edit.mayBeRejected && !mayCancel(other, edit) && this.#isRejectedAt(other, place)) return false;
    if (replaced.some((old) => has(other.takes, old))) return true;
    // An undo restores a replaced element by replacing it in turn.
    const isRestoredOver = (taken) => this.#replacedBy(taken.token).includes(token) && has(other.takes, taken.token);
    if (edit.isUndo && edit.takes.some(isRestoredOver)) return true;
    // A write over a rejected replacement replaces the original.
    if (other.takes.some((taken) => this.#replacedBy(taken.token).includes(token))) return true;
    if (has(other.puts, token)) return false;
    // The author of an edit inside an element that a declared move has overtaken is told.
    const mayBeUntold = edit.isStock || edit.isByOwner;
    // `edit` has seen the write that first put a token which it overwrote, but maybe not a later rewrite.
    const wasSeen = (rival) => has(edit.takes, rival.token) && this.#entries.get(rival.token).puts[0].edit === other;
    // In the core, a removal that the hub had first spares a new container. A catch-up reports the edits in a removed record.
    const cameFirst = this.isStrict && other.delivered <= edit.heldUntil && other.writer !== edit.writer;
    const isSpared = (container) => cameFirst && !edit.isUndo && !edit.fromCopy && edit.created.includes(container) && other.removed.includes(container);
    const needsReport = (container) => other.declared.includes(container) || (cameFirst && edit.catchesUp && /#[^/]*$/.test(container));
    return (
      has(other.takes, token) ||
      other.destroyed.some((container) => isWithin(place, container) && !isSpared(container) && (!needsReport(container) || mayBeUntold || this.#reported.has(token))) ||
      (register && other.puts.some((rival) => rival.place === place && !wasSeen(rival)))
    );
  }
}

/** Each vote writes the counter's earlier votes again, which does not make them its own. */
function isCarried(token, edit) {
  return token.startsWith("vote") && has(edit.takes, token);
}

/** An undo may cancel an unsent edit, whatever becomes of the rest of it. */
function mayCancel(undo, edit) {
  return undo.isUndo && edit.writer === undo.writer && edit.delivered > undo.time;
}

/** Whether the rejected `content`, whose JSON text is `words`, has the token. */
function mentions(words, token, content) {
  if (token.length === 1) return typeof content === "string" ? content.includes(token) : new RegExp(`"(notes|memo|summary|diary|caption)":"[^"]*${token}`).test(words);
  if (token.startsWith("vote")) return (words.match(/(?<!["\w])\d+(?!["\w])/g) ?? []).some((part) => (BigInt(part) >> BigInt(token.slice(4))) & 1n);
  if (token.startsWith("(")) return words.includes(token.slice(1, -1));
  return words.includes(`"${token}"`) || (isInvalid(token) && words.includes(`"id":"${token.slice(1)}"`));
}
