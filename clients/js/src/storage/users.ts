// One user's part of a storage. A user is an identity at a hub.
//
// A list in the storage names the users. The first user's URLs have no prefix, so a storage that
// predates the list belongs to the first one that opens it.
import { equalityDeep } from "lib0/function";
import { logError, SynclineError } from "../base/error.js";
import { hubOf } from "../base/hub_url.js";
import { randomId } from "../base/random.js";
import { decodeRecord, encodeRecord, OBJECT } from "../base/records.js";
import { lossesIn } from "./losses.js";
import type { Losses } from "./losses.js";
import { movesBetween } from "./moved_part.js";
import { choosePart, findOwn, otherUserOf, UNIDENTIFIED } from "./part_choice.js";
import type { ChosenPart, Claim } from "./part_choice.js";
import {
  copiesOf,
  deletionsOf,
  EARLIER_LIST,
  hasEdits,
  isStranded,
  keysIn,
  LIST,
  prefixOf,
  urlIn,
} from "./parts.js";
import type { RecordChange, RecordNotice, Storage } from "./storage.js";
import { tokenlessEdits } from "./tokenless.js";
import { authorOf, isSameUser, lacksToken } from "./user_list.js";
import type { Entry, User } from "./user_list.js";

/** How many stored objects a hub at a new address is asked for at once. */
const PROBES_AT_ONCE = 16;
/** Claims that differ between two tokens of one user. */
const PER_TOKEN_CLAIMS = ["exp", "iat", "nbf", "jti", "sid", "nonce", "auth_time", "at_hash"];

/** @shortKeys */
interface Part extends ChosenPart {
  prefix: string;
  /** The URL of the list of users. */
  list: string;
  /** Why the user's record could not be stored, or null once it is. */
  failure: { cause: unknown } | null;
  /** The reads of the user's record. */
  lastRead?: Promise<unknown>;
  nextRead?: Promise<Map<string, Uint8Array>> | undefined;
}

/** Ends a call that found the user's records gone. The call may be repeated once they are written again. */
export class Cleared extends Error {
  override message = "it does not keep what is written to it";
}

/**
 * What a syncer knows about its user.
 * @shortKeys
 */
export interface Login {
  /** The URL of the hub. */
  hub: string;
  /** The URLs that it had earlier. */
  formerHubs: string[];
  /** The identity in the syncer's options, or "". */
  identity: string;
  /** Whether the options have a token or a function for one. */
  usesTokens: boolean;
  /** Resolves to "" if there is no token, and to null if it cannot be fetched now. */
  token(): Promise<string | null>;
  /** Resolves when the hub has answered the token, or cannot be reached. Resolves to true after a 401. */
  isRejected(): Promise<boolean>;
  /** Whether the hub has this object. Resolves to null if it cannot be reached. */
  has(url: string, incarnation: string): Promise<boolean | null>;
}

/** @shortKeys */
export interface UserHandlers {
  /** The user's records are found to be gone. */
  cleared(): void;
  /** Another syncer has wiped the user's records. */
  wiped(): void;
  /** The hub has named the user of a syncer that began without one. That user may have further records. */
  signedIn(): void;
}

export class UserStorage implements Storage {
  private claim: Claim | null = null;
  private choosing: Promise<Part> | null = null;
  private chosen: Part | null = null;
  /** The user of the last connection. */
  private confirmed: Pick<User, "identity" | "subject"> | null = null;
  /** Settles when the last write has ended. */
  private writing: Promise<void> = Promise.resolve();
  private isWiped = false;

  constructor(
    private readonly storage: Storage,
    private readonly login: Login,
    private readonly handlers: UserHandlers,
  ) {}

  /** Notes the identity that the hub has confirmed for `token`. Returns the user's, if that is another one. `isEdited`: an open object has unsent edits. */
  confirm(identity: string, token: string, isEdited: boolean): string | null {
    const subject = subjectOf(token);
    const other = this.chosen && otherUserOf(this.chosen, { identity, subject }, isEdited);
    if (other !== null) return other;
    this.confirmed = { identity, subject };
    const user = this.chosen?.user;
    if (!user || (user.identity && (!subject || subject === user.subject))) return null;
    const wasNameless = !user.identity;
    // At once, so that no later connection can name another identity.
    user.identity = identity;
    // If this fails, the next call repeats it.
    this.chooseAfter(Promise.allSettled([this.choosing, this.writing])).catch(() => {});
    if (wasNameless) this.handlers.signedIn();
    return null;
  }

  /** Resolves when it is known whose records these are, or that the storage fails. */
  async identified(): Promise<void> {
    await this.part().catch(() => {});
  }

  /** What a sign-out would lose. */
  async losses(): Promise<Losses> {
    return (await this.partsToSignOut(await this.part()))[1];
  }

  /** Deletes the user's records at every hub, and closes the storage. A sign-out passes `check`, which may throw. It deletes nothing unless `mayDelete`, which it calls last. REQUIRES: no other call follows. */
  async wipe(mayDelete: () => boolean, check?: (losses: Losses) => void): Promise<void> {
    if (this.isWiped) return;
    try {
      const part = await this.part();
      const { list } = part;
      this.storage.rescue?.([]);
      await this.locked(list, async () => {
        const [own, losses] = check ? await this.partsToSignOut(part) : [await this.ownParts(part)];
        if (losses) check?.(losses);
        const changes: RecordChange[] = [];
        for (const [id, { mark = "" }] of own) {
          const user: User = {
            hub: "",
            identity: "",
            subject: "",
            time: Date.now(),
            mark,
            wiped: true,
          };
          changes.push(
            ...(await deletionsOf(this.storage, prefixOf(id))),
            recordOf({ list, id, user }),
          );
        }
        if (!mayDelete()) throw new Error("the wipe was cancelled");
        await this.storage.write(changes);
        await this.copyList(list);
      });
      this.isWiped = true;
    } finally {
      await this.storage.close().catch(logError);
    }
  }

  async keys(skipped?: string): Promise<[string, string][]> {
    const part = await this.part();
    const keys = await keysIn(this.storage, part.prefix, skipped);
    await this.verify(part);
    return keys;
  }

  async read(url: string, only?: string): Promise<Map<string, Uint8Array>> {
    const part = await this.part();
    const records = await this.storage.read(part.prefix + url, only);
    await this.verify(part);
    return records;
  }

  write(changes: RecordChange[]): Promise<void> {
    if (this.isWiped) return Promise.reject(wipedError());
    if (this.chosen?.failure) this.choosing = null;
    return (this.writing = this.part().then(async (part) => {
      if (part.failure) throw part.failure.cause;
      await this.verify(part);
      if (changes.length > 0) await this.storage.write(prefixed(part, changes));
    }));
  }

  async lock(url: string): Promise<() => void> {
    return this.storage.lock((await this.part()).prefix + url);
  }

  /** Whether `watch` gives any notices. */
  get hasNotices(): boolean {
    return this.storage.watch !== undefined;
  }

  watch(listener: (records: RecordNotice[]) => void): () => void {
    const forward = (records: RecordNotice[]): void => {
      const { chosen } = this;
      if (!chosen) return;
      if (records.some(({ url, key }) => url === chosen.list && key === chosen.id))
        this.part()
          .then((part) => this.verify(part))
          .catch(() => {});
      listener(
        records
          .map(({ url, key, value }) => ({ url: urlIn(chosen.prefix, url), key, value }))
          .filter(({ url }) => url),
      );
    };
    return this.storage.watch?.(forward) ?? (() => {});
  }

  rescue(changes: RecordChange[]): void {
    const { chosen } = this;
    if (!chosen || chosen.failure) return;
    // With the user, since the database may be gone by the time that they are written.
    const user = recordOf({ ...chosen, user: { ...chosen.user, time: Date.now() } });
    this.storage.rescue?.(changes.length > 0 ? [...prefixed(chosen, changes), user] : []);
  }

  async close(): Promise<void> {
    await Promise.allSettled([this.choosing, this.writing]);
    await this.storage.close();
  }

  /** The user's parts at every hub, with those that were edited after her session had ended. */
  private async ownParts({ id, user, list }: Pick<Part, "id" | "user" | "list">): Promise<Entry[]> {
    const everyone = await this.users(list);
    const own = everyone.filter(([each, other]) => each === id || isSameUser(user, other));
    const ids = own.map(([each]) => each);
    return [...own, ...everyone.filter(([, { author = "" }]) => ids.includes(author))];
  }

  /** The parts that a sign-out deletes, and what it would lose. Without a token, they include the last user's. */
  private async partsToSignOut(part: Part): Promise<[Entry[], Losses]> {
    const { list, user } = part;
    const author = lacksToken(user) && authorOf(user, await this.users(list));
    const last = author && !author[1].wiped && { id: author[0], user: author[1], list };
    const parts = await this.ownParts(last || part);
    const places = parts.map(([id, { hub }]): [string, string] => [
      prefixOf(id),
      hub && hub !== user.hub ? ` (at the hub ${hub}, which needs a syncer of its own)` : "",
    ]);
    const losses = await lossesIn(this.storage, places);
    return [
      parts,
      { ...losses, needSignIn: !!last && losses.unsent.length + losses.rejected.length > 0 },
    ];
  }

  /** Throws Cleared unless the storage still has `part`, and 503 if it was wiped. */
  private async verify(part: Part): Promise<void> {
    if (part.failure && (this.isWiped || part.failure.cause instanceof Cleared))
      throw part.failure.cause;
    if (part.failure) return;
    const record = (await this.readUser(part)).get(part.id);
    const user = record && decodeRecord<User>(record);
    if (user?.wiped && user.mark === part.user.mark) this.noteWipe(part);
    // Another tab may have given a part without a user to the one who has signed in there.
    if (user && user.mark === part.user.mark && ["", part.user.identity].includes(user.identity))
      return;
    if (!part.failure) {
      part.failure = { cause: new Cleared() };
      this.choosing = null;
      this.handlers.cleared();
    }
    throw new Cleared();
  }

  /** The calls that are made during one read share the next. */
  private readUser(part: Part): Promise<Map<string, Uint8Array>> {
    return (part.nextRead ??= Promise.allSettled([part.lastRead]).then(() => {
      part.nextRead = undefined;
      return (part.lastRead = this.storage.read(part.list, part.id));
    }));
  }

  private noteWipe(part: Part): never {
    const cause = wipedError();
    part.failure = { cause };
    if (this.isWiped) throw cause;
    this.isWiped = true;
    // A write may have passed its check just before the wipe.
    const sweep = async (): Promise<void> =>
      this.storage.write(await deletionsOf(this.storage, part.prefix));
    this.writing = this.writing.then(sweep, sweep).catch(() => {});
    this.handlers.wiped();
    throw cause;
  }

  private part(): Promise<Part> {
    return this.choosing ?? this.chooseAfter(Promise.resolve());
  }

  private chooseAfter(earlier: Promise<unknown>): Promise<Part> {
    return (this.choosing = earlier
      .then(() => this.choose())
      .catch((error) => {
        this.choosing = null;
        throw error;
      }));
  }

  private async choose(): Promise<Part> {
    const list = await this.listUrl();
    const claim = (this.claim ??= await this.identify(list));
    const { confirmed, chosen: before } = this;
    const part = await this.locked(list, async () => {
      const part = await this.claimPart(list, claim);
      await this.copyList(list);
      return part;
    });
    // The hub may have named another user meanwhile.
    if (!before && confirmed !== this.confirmed) return this.choose();
    this.chosen = part;
    if (!before) await this.warnOfStranded(part, claim).catch(() => {});
    return part;
  }

  /** Finds or makes the user's part, moves the user's other records into it, and stores the user. REQUIRES: the lock. */
  private async claimPart(list: string, claim: Claim): Promise<Part> {
    const { storage, login } = this;
    const everyone = await this.users(list);
    const edited = new Set<string>();
    for (const [id, user] of everyone)
      if (lacksToken(user) && (await hasEdits(storage, prefixOf(id)))) edited.add(id);
    const choice = choosePart({
      everyone,
      usesTokens: login.usesTokens,
      edited,
      hub: hubOf(login.hub),
      formerHubs: login.formerHubs.map(hubOf),
      identity: this.identity,
      confirmedSubject: this.confirmed?.subject,
      claim,
      chosen: this.chosen,
      fresh: { id: randomId(), mark: randomId(), time: Date.now() },
    });
    if (choice === "wiped") this.noteWipe(this.chosen!);

    const { listed, left, elsewhere, unclaimed } = choice;
    const { id, user } = choice.part;
    const part: Part = { ...choice.part, prefix: prefixOf(id), list, failure: null };
    if (left)
      await this.handOver(
        list,
        left,
        await copiesOf(storage, { from: prefixOf(left[0]), to: part.prefix }),
      );
    try {
      for (const source of elsewhere)
        if (!(await this.move(list, source, id)) && source[0] === claim.movedId)
          user.earlier = claim.movedId;
      if (!listed || !equalityDeep({ earlier: undefined, ...listed, time: user.time }, user))
        await storage.write([recordOf(part)]);
      for (const entry of unclaimed) await this.takeTokenless(entry, part, everyone);
    } catch (cause) {
      // A full storage can still be read.
      part.failure = { cause };
    }
    return part;
  }

  /** Moves the records from another address of the hub into the part `to`. Returns false if some must wait. */
  private async move(list: string, [id, user]: Entry, to: string): Promise<boolean> {
    const urls = new Set((await keysIn(this.storage, prefixOf(id))).map(([url]) => url));
    const { changes, isComplete } = await movesBetween(this.storage, urls, {
      from: prefixOf(id),
      to: prefixOf(to),
    });
    // The hub may return to its earlier address.
    if (changes.length > 0)
      await this.storage.write([
        ...changes,
        recordOf({ list, id, user: { ...user, earlier: UNIDENTIFIED } }),
      ]);
    return isComplete;
  }

  /** Moves the edits of a part without a token into `part`, unless they are another user's. Those of an unknown author become rejected edits. */
  private async takeTokenless([id, user]: Entry, part: Part, everyone: Entry[]): Promise<void> {
    if (![this.login.hub, ...this.login.formerHubs].map(hubOf).includes(user.hub)) return;
    // Earlier clients have not noted after which user a visitor came.
    if (user.isVisitor && user.author === undefined) return;
    const author = authorOf(user, everyone)?.[1];
    if (author && !author.wiped && !isSameUser(author, part.user)) return;
    const maySend = !user.isVisitor && !author?.wiped;
    const copies = await tokenlessEdits(this.storage, {
      from: prefixOf(id),
      to: part.prefix,
      maySend,
    });
    await this.handOver(part.list, [id, user], copies);
  }

  /** Replaces the records of a part without a user by `copies`, which are in a user's part. The new mark tells other tabs. */
  private async handOver(list: string, [id, user]: Entry, copies: RecordChange[]): Promise<void> {
    const { storage } = this;
    await storage.write([
      ...copies,
      ...(await deletionsOf(storage, prefixOf(id))),
      recordOf({ list, id, user: { ...user, mark: randomId() } }),
    ]);
  }

  private async warnOfStranded({ id, user, list }: Part, claim: Claim): Promise<void> {
    const known = [user.hub, ...this.login.formerHubs.map(hubOf)];
    for (const [other, { hub }] of (await this.users(list)).filter(
      (each) => each[0] !== id && findOwn([each], this.identity, claim),
    )) {
      if (known.includes(hub) || !(await isStranded(this.storage, prefixOf(other)))) continue;
      const url = `${new URL(this.login.hub).protocol}//${hub}`;
      console.warn(
        `syncline: the storage has unsent edits for ${url}, which has never confirmed an object. If they belong to this hub, pass formerUrls: ["${url}"]`,
      );
    }
  }

  private get identity(): string {
    return this.confirmed?.identity || this.login.identity || (this.chosen?.user.identity ?? "");
  }

  private async locked<T>(list: string, work: () => Promise<T>): Promise<T> {
    const release = await this.storage.lock(list);
    return work().finally(release);
  }

  private async copyList(list: string): Promise<void> {
    if (list === EARLIER_LIST) return;
    try {
      const [users, copies] = [
        await this.storage.read(list),
        await this.storage.read(EARLIER_LIST),
      ];
      const changes = [...users]
        .filter(([key, value]) => !equalityDeep(value, copies.get(key)))
        .map(([key, value]) => ({ url: EARLIER_LIST, key, value }));
      if (changes.length > 0) await this.storage.write(changes);
    } catch {
      // An earlier client cannot use this storage either.
    }
  }

  private async listUrl(): Promise<string> {
    if ((await this.storage.read(LIST)).size > 0) return LIST;
    return (await this.storage.keys()).some(([url]) => url === EARLIER_LIST) ? EARLIER_LIST : LIST;
  }

  private async identify(list: string): Promise<Claim> {
    const { login } = this;
    const token = login.identity || this.confirmed ? "" : await login.token();
    const subject = login.identity
      ? ""
      : (this.confirmed?.subject ?? (token === null ? null : subjectOf(token)));
    const isKnown =
      subject && (await this.users(list)).some(([, user]) => user.subject === subject);
    const isVisitor = !this.identity && !isKnown && (await login.isRejected()) && !subject;
    const claim = { subject, isVisitor };
    const users = (await this.users(list)).filter((user) => findOwn([user], this.identity, claim));
    const here = findOwn(
      users.filter(([, user]) => user.hub === hubOf(login.hub)),
      this.identity,
      claim,
    )?.[1];
    if (here && here.earlier !== UNIDENTIFIED) return { ...claim, movedId: here.earlier };
    const known = [here?.hub, ...login.formerHubs.map(hubOf)];
    for (const [id] of users.filter(([, user]) => !known.includes(user.hub))) {
      const isPresent = await this.probe(prefixOf(id));
      if (isPresent !== false) return { ...claim, movedId: isPresent ? id : UNIDENTIFIED };
    }
    return { ...claim, movedId: undefined };
  }

  /** Whether the hub has one of a part's objects. Null if it does not answer. */
  private async probe(prefix: string): Promise<boolean | null> {
    const urls = (await keysIn(this.storage, prefix))
      .filter(([, key]) => key === OBJECT)
      .map(([url]) => url);
    const has = async (url: string): Promise<boolean | null> => {
      const record = (await this.storage.read(prefix + url)).get(OBJECT);
      return (
        !!record && this.login.has(url, decodeRecord<{ incarnation: string }>(record).incarnation)
      );
    };
    for (let at = 0; at < urls.length; at += PROBES_AT_ONCE) {
      const answers = await Promise.all(urls.slice(at, at + PROBES_AT_ONCE).map(has));
      if (answers.includes(true)) return true;
      if (answers.includes(null)) return null;
    }
    return false;
  }

  /** By ID, the most recent first. An earlier client may have added some to the copy of the list. */
  private async users(list: string): Promise<Entry[]> {
    const readCopy = async (): Promise<Map<string, Uint8Array>> => this.storage.read(EARLIER_LIST);
    const records = new Map([
      ...(await readCopy().catch(() => [])),
      ...(await this.storage.read(list)),
    ]);
    return [...records]
      .map(([id, bytes]): Entry => [id, decodeRecord(bytes)])
      .sort(([, a], [, b]) => b.time - a.time);
  }
}

function wipedError(): SynclineError {
  return new SynclineError(503, "unavailable", "the user's stored data was wiped");
}

function recordOf({ list, id, user }: Pick<Part, "list" | "id" | "user">): RecordChange {
  return { url: list, key: id, value: encodeRecord(user) };
}

function prefixed({ prefix }: Part, changes: RecordChange[]): RecordChange[] {
  return prefix ? changes.map((change) => ({ ...change, url: prefix + change.url })) : changes;
}

function subjectOf(token: string): string {
  try {
    const payload = atob(token.split(".")[1]!.replaceAll("-", "+").replaceAll("_", "/"));
    const claims = JSON.parse(payload);
    const { iss = "", sub } = claims;
    if (typeof sub === "string") return `${iss} ${sub}`;
    // Two large numbers can parse to the same double.
    const digits = [...payload.matchAll(/"sub"\s*:\s*(-?\d+)/g)].find(
      (match) => Number(match[1]) === sub,
    )?.[1];
    // Without `sub`, the hub takes the user from a claim that only it knows.
    return `${iss} ${digits ?? JSON.stringify(Object.entries(claims).filter(([name]) => !PER_TOKEN_CLAIMS.includes(name)))}`;
  } catch {
    return "";
  }
}
