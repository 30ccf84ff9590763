// Decides whose stored data a syncer opens, and which other records move there. users.ts carries that out.
import { ANONYMOUS } from "../protocol/rules.js";
import { FIRST } from "./parts.js";
import { authorOf, isNamed, isSameUser, isSignedIn, lacksToken, lastUserOf } from "./user_list.js";
import type { Entry, User } from "./user_list.js";

/** In place of a part's ID: the hub has not answered yet, so any other part of the user may belong to it. */
export const UNIDENTIFIED = "?";

/** What identifies the user in the storage. */
export interface Claim {
  /** Null if the token could not be fetched. */
  subject: string | null;
  /** The part that it had at another address of the hub, or UNIDENTIFIED. */
  movedId: string | undefined;
  /** Whether the hub has rejected a token that names no user. */
  isVisitor: boolean;
}

export interface ChosenPart {
  id: string;
  user: User;
  /** Set if it has no token, and its edits may be sent only as `author`'s. `wasEdited`: it had some when it was chosen. */
  tokenless?: { author: User; wasEdited: boolean };
}

export interface Situation {
  /** The storage's list of users. */
  everyone: Entry[];
  /** The IDs of the parts that have edits, but no token. */
  edited: ReadonlySet<string>;
  hub: string;
  formerHubs: string[];
  /** Empty until the program or the hub has named the user. */
  identity: string;
  /** Whether the program has given the syncer a token or a function for one. */
  usesTokens: boolean;
  /** The subject of the last token that the hub has confirmed. */
  confirmedSubject: string | undefined;
  claim: Claim;
  /** The part that this syncer has used so far. */
  chosen: ChosenPart | null;
  /** The ID and the mark for a new part, and the time. */
  fresh: { id: string; mark: string; time: number };
}

export interface Choice {
  part: ChosenPart;
  /** The list's record of the part, if that has it as the hub's last user already. */
  listed: User | undefined;
  /** The part without a user that this syncer leaves. All of its records move. */
  left: Entry | undefined;
  /** The user's parts at other addresses of the hub. */
  elsewhere: Entry[];
  /** The other parts without a token, whose edits may be this user's. */
  unclaimed: Entry[];
}

/** Returns "wiped" if another syncer has wiped the part that this one has used so far. */
export function choosePart(situation: Situation): Choice | "wiped" {
  const { everyone, edited, hub, formerHubs, identity, claim, chosen, fresh } = situation;
  const usable = everyone.filter((entry) => !edited.has(entry[0]) || mayContinue(entry, situation));
  const current = usable.find(
    ([id, user]) =>
      id === chosen?.id && user.mark === chosen.user.mark && ["", identity].includes(user.identity),
  );
  if (current?.[1].wiped) return "wiped";

  const ownWhere = (matches: (entry: Entry) => boolean): Entry | undefined =>
    findOwn(usable.filter(matches), identity, claim);
  const ownAt = (address: string): Entry | undefined =>
    ownWhere(([, user]) => user.hub === address);
  const sources = [ownWhere(([id]) => id === claim.movedId), ...formerHubs.map(ownAt)].filter(
    (entry) => entry !== undefined,
  );
  const [id, stored] = (current?.[1].identity ? current : ownAt(hub)) ??
    current ??
    sources[0] ?? [everyone.length === 0 ? FIRST : fresh.id];
  const part = partOf(id, stored, situation);
  const isLatest = usable.find(([, user]) => user.wiped ?? user.hub === hub)?.[0] === id;
  return {
    part,
    listed: isLatest ? stored : undefined,
    left: current?.[0] === id ? undefined : current,
    elsewhere: sources.filter(([from]) => from !== id),
    unclaimed: everyone.filter(
      ([from]) => isSignedIn(part.user) && edited.has(from) && ![id, current?.[0]].includes(from),
    ),
  };
}

/** Returns the one of `users` that belongs to the syncer with this identity and claim. */
export function findOwn(
  users: Entry[],
  identity: string,
  { subject, isVisitor }: Omit<Claim, "movedId">,
): Entry | undefined {
  const candidates = users.filter(
    ([, user]) => !user.wiped && (identity || !isVisitor || !isNamed(user)),
  );
  // If the token could not be fetched, no other user can have signed in. So the last one is taken.
  const bySubject = candidates.filter(([, user]) => subject === null || user.subject === subject);
  if (identity)
    return (
      candidates.find(([, user]) => user.identity === identity) ??
      bySubject.find(([, user]) => !user.identity)
    );
  return (
    bySubject[0] ??
    candidates.find(([, user]) => user.identity !== "" && subject?.endsWith(` ${user.identity}`))
  );
}

/** The name of the user of `part`, if the hub has confirmed another one. Otherwise null. `isEdited`: an open object has unsent edits. */
export function otherUserOf(
  { user, tokenless }: ChosenPart,
  confirmed: Pick<User, "identity" | "subject">,
  isEdited: boolean,
): string | null {
  const { identity, subject } = confirmed;
  if (user.identity && user.identity !== identity) return user.identity;
  // Until the hub has named a user, only the token tells that user from the next.
  if (!user.identity && user.subject && user.subject !== subject) return user.subject.trim();
  const author = (isEdited || tokenless?.wasEdited) && tokenless?.author;
  return author && identity !== ANONYMOUS && !isSameUser(author, confirmed)
    ? author.identity || author.subject.trim()
    : null;
}

/** Whether the syncer may use a part whose edits were made without a token. It must not send them as another user's. */
function mayContinue([id, user]: Entry, { everyone, identity, claim, chosen }: Situation): boolean {
  if (user.isVisitor) return id === chosen?.id;
  const author = authorOf(user, everyone);
  if (!author) return true;
  if (id === chosen?.id) return !chosen.tokenless || ["", ANONYMOUS].includes(identity);
  const isOfflineWithoutToken = !identity && !claim.subject && !claim.isVisitor;
  return isOfflineWithoutToken && author === lastUserOf(everyone, user.hub);
}

/** The part `id` with its user's new record. `stored` is the old record. */
function partOf(id: string, stored: User | undefined, situation: Situation): ChosenPart {
  const { everyone, edited, hub } = situation;
  const wasEdited = edited.has(id);
  const user = userOf(stored, wasEdited, situation);
  if (!lacksToken(user)) return { id, user };
  const author = wasEdited ? authorOf(stored!, everyone) : lastUserOf(everyone, hub);
  user.author = author?.[0] ?? "";
  return author && !author[1].wiped && !user.isVisitor
    ? { id, user, tokenless: { author: author[1], wasEdited } }
    : { id, user };
}

function userOf(
  stored: User | undefined,
  wasEdited: boolean,
  { everyone, hub, identity, usesTokens, confirmedSubject, claim, fresh }: Situation,
): User {
  const hasHadUser = everyone.some(([, other]) => other.wiped ?? isNamed(other));
  const isVisitor = !identity && claim.isVisitor && hasHadUser && (stored?.isVisitor || !wasEdited);
  // Without any subject, a syncer that has no token would take the part for its own.
  const standIn = identity && usesTokens ? ` ${identity}` : "";
  return {
    hub,
    earlier: claim.movedId === UNIDENTIFIED ? UNIDENTIFIED : undefined,
    identity: identity || (stored?.identity ?? ""),
    subject: [confirmedSubject, claim.subject, stored?.subject].find(Boolean) ?? standIn,
    time: fresh.time,
    mark: stored?.mark ?? fresh.mark,
    ...(isVisitor && { isVisitor }),
  };
}
