// The entries of a storage's list of users, and how they relate. Lists of entries have the most recent first.
import { ANONYMOUS } from "../protocol/rules.js";

export interface User {
  hub: string;
  /** Empty until the program or the hub has named it. */
  identity: string;
  /** The issuer and subject of its token, which name it while the hub is away. */
  subject: string;
  /** When it last became the storage's current user. */
  time: number;
  /** Random. If it is gone or has changed, the storage has lost the user's records. */
  mark?: string;
  /** The part that still has its records from another address of the hub, or UNIDENTIFIED. */
  earlier?: string | undefined;
  /** Set if all its edits are from a visitor whom the hub had rejected, on a device that has had a user. No other syncer takes such edits. */
  isVisitor?: boolean;
  /** For a part without a token: the part of the device's last user when its edits were made, or "" if it had had none. */
  author?: string;
  /** Set in the nameless record that `wipe` leaves. Without it, other tabs would take the storage for cleared, and write their objects again. */
  wiped?: true;
}

/** A user with the ID of its part. */
export type Entry = [id: string, user: User];

export function isNamed({ identity }: User): boolean {
  return identity !== "" && identity !== ANONYMOUS;
}

export function isSignedIn(user: User): boolean {
  return isNamed(user) || user.subject !== "";
}

export function lacksToken({ identity, subject, wiped }: User): boolean {
  return !identity && !subject && !wiped;
}

export function isSameUser(a: User, b: Pick<User, "identity" | "subject">): boolean {
  return a.identity && b.identity
    ? a.identity === b.identity
    : a.subject !== "" && a.subject === b.subject;
}

/** The most recent of `users` who has signed in at `hub`, or has wiped her data. */
export function lastUserOf(users: Entry[], hub: string): Entry | undefined {
  return users.find(([, user]) => user.wiped ?? (user.hub === hub && isSignedIn(user)));
}

/** The user who is taken to have edited a part without a token. Earlier clients have noted only the time. */
export function authorOf({ author, time, hub }: User, everyone: Entry[]): Entry | undefined {
  if (author !== undefined) return everyone.find(([id]) => id === author);
  return lastUserOf(
    everyone.filter(([, user]) => user.time <= time),
    hub,
  );
}
