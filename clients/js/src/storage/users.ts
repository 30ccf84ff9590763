// One user's part of a storage. A user is an identity at a hub.
//
// A list in the storage names the users. The first user's URLs have no prefix, so a storage that
// predates the list belongs to the first one that opens it.
import { equalityDeep } from "lib0/function";
import { randomId } from "../random.js";
import { OBJECT } from "./journal.js";
import { movesBetween } from "./moved_part.js";
import { decodeRecord, encodeRecord } from "./records.js";
import type { RecordChange, Storage } from "./storage.js";
import { LISTS } from "./stored_lists.js";

const LIST = "syncline://storage/users";
/** Where earlier clients have the list. A copy there keeps their users apart after a downgrade. Not every Storage accepts this URL. */
const EARLIER_LIST = "";
const FIRST = "first";
/** In place of a part's ID: the hub has not answered yet, so any other part of the user may belong to it. */
const UNIDENTIFIED = "?";
/** How many stored objects a hub at a new address is asked for at once. */
const PROBES_AT_ONCE = 16;
/** Claims that differ between two tokens of one user. */
const PER_TOKEN_CLAIMS = ["exp", "iat", "nbf", "jti", "sid", "nonce", "auth_time", "at_hash"];

interface User {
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
}

interface Part {
  id: string;
  user: User;
  prefix: string;
  /** The URL of the list of users. */
  list: string;
  /** Why the user's record could not be stored, or null once it is. */
  failure: { cause: unknown } | null;
}

/** What identifies the user in the storage. */
interface Claim {
  /** Null if the token could not be fetched. */
  subject: string | null;
  /** The part that it had at another address of the hub, or UNIDENTIFIED. */
  movedId: string | undefined;
}

/** Ends a call that found the user's records gone. The call may be repeated once they are written again. */
export class Cleared extends Error {
  override message = "it does not keep what is written to it";
}

/** What a syncer knows about its user. */
export interface Login {
  /** The URL of the hub. */
  hub: string;
  /** Empty while it is not known. */
  identity(): string;
  /** Resolves to "" if there is no token, and to null if it cannot be fetched now. */
  token(): Promise<string | null>;
  /** Resolves when the hub has confirmed the identity, or cannot be reached. */
  answered(): Promise<void>;
  /** Whether the hub has this object. Resolves to null if it cannot be reached. */
  has(url: string, incarnation: string): Promise<boolean | null>;
}

export class UserStorage implements Storage {
  private claim: Claim | null = null;
  private choosing: Promise<Part> | null = null;
  private chosen: Part | null = null;

  /** `cleared` is called when the user's records are found to be gone. */
  constructor(
    private readonly storage: Storage,
    private readonly login: Login,
    private readonly cleared: () => void,
  ) {}

  /** Notes the identity that the hub has confirmed. Returns the user's, if that is another one. */
  confirm(identity: string): string | null {
    const { chosen } = this;
    if (!chosen || chosen.user.identity === identity) return null;
    if (chosen.user.identity) return chosen.user.identity;
    chosen.user.identity = identity;
    // If this fails, the next connection of a later syncer repeats it.
    if (!chosen.failure) this.verify(chosen).then(() => this.storage.write([recordOf(chosen)])).then(() => this.copyList(chosen.list)).catch(() => {});
    return null;
  }

  async keys(): Promise<[string, string][]> {
    const part = await this.part();
    const keys = await this.storage.keys();
    await this.verify(part);
    return keys.flatMap(([url, key]): [string, string][] => (urlIn(part, url) ? [[urlIn(part, url), key]] : []));
  }

  async read(url: string): Promise<Map<string, Uint8Array>> {
    const part = await this.part();
    const records = await this.storage.read(part.prefix + url);
    await this.verify(part);
    return records;
  }

  async write(changes: RecordChange[]): Promise<void> {
    if (this.chosen?.failure) this.choosing = null;
    const part = await this.part();
    if (part.failure) throw part.failure.cause;
    await this.verify(part);
    if (changes.length > 0) await this.storage.write(prefixed(part, changes));
  }

  async lock(url: string): Promise<() => void> {
    return this.storage.lock((await this.part()).prefix + url);
  }

  watch(listener: (records: Pick<RecordChange, "url" | "key">[]) => void): () => void {
    const forward = (records: Pick<RecordChange, "url" | "key">[]): void => {
      const { chosen } = this;
      if (chosen) listener(records.map(({ url, key }) => ({ url: urlIn(chosen, url), key })).filter(({ url }) => url));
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

  close(): Promise<void> {
    return this.storage.close();
  }

  /** Throws Cleared unless the storage still has `part`. */
  private async verify(part: Part): Promise<void> {
    if (part.failure?.cause instanceof Cleared) throw part.failure.cause;
    if (part.failure) return;
    const record = (await this.storage.read(part.list, part.id)).get(part.id);
    if (record && decodeRecord<User>(record).mark === part.user.mark) return;
    if (!part.failure) {
      part.failure = { cause: new Cleared() };
      this.choosing = null;
      this.cleared();
    }
    throw new Cleared();
  }

  private part(): Promise<Part> {
    return (this.choosing ??= this.choose().catch((error) => {
      this.choosing = null;
      throw error;
    }));
  }

  private async choose(): Promise<Part> {
    const list = await this.listUrl();
    const { subject, movedId } = (this.claim ??= await this.identify(list));
    const release = await this.storage.lock(list);
    try {
      const users = await this.users(list);
      const [hub, identity] = [hubOf(this.login.hub), this.login.identity() || (this.chosen?.user.identity ?? "")];
      const here = users.filter(([, user]) => user.hub === hub);
      const moved = users.filter(([id]) => id === movedId);
      const [id, stored] = find(here, identity, subject) ?? find(moved, identity, subject) ?? [users.length === 0 ? FIRST : randomId(), null];
      const { changes, isComplete } = moved.length > 0 && id !== movedId ? await this.movesInto(id, movedId!) : { changes: [], isComplete: movedId !== UNIDENTIFIED };
      // The hub may return to its earlier address.
      if (changes.length > 0) changes.push(recordOf({ list, id: movedId!, user: { ...moved[0]![1], earlier: UNIDENTIFIED } }));
      const user = { hub, earlier: isComplete ? undefined : movedId, identity: identity || (stored?.identity ?? ""), subject: subject || (stored?.subject ?? ""), time: Date.now(), mark: stored?.mark ?? randomId() };
      const part: Part = { id, user, prefix: prefixOf(id), list, failure: null };
      if (here[0]?.[0] !== id || stored?.identity !== user.identity || stored.subject !== user.subject || !stored.mark || stored.earlier !== user.earlier || changes.length > 0) {
        // A full storage can still be read.
        await this.storage.write([...changes, recordOf(part)]).catch((cause: unknown) => (part.failure = { cause }));
      }
      await this.copyList(list);
      return (this.chosen = part);
    } finally {
      release();
    }
  }

  private async movesInto(id: string, earlierId: string): ReturnType<typeof movesBetween> {
    const from = prefixOf(earlierId);
    const urls = (await this.storage.keys()).map(([url]) => urlIn({ prefix: from }, url)).filter(Boolean);
    return movesBetween(this.storage, new Set(urls), { from, to: prefixOf(id) });
  }

  private async copyList(list: string): Promise<void> {
    if (list === EARLIER_LIST) return;
    try {
      const [users, copies] = [await this.storage.read(list), await this.storage.read(EARLIER_LIST)];
      const changes = [...users].filter(([key, value]) => !equalityDeep(value, copies.get(key))).map(([key, value]) => ({ url: EARLIER_LIST, key, value }));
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
    const token = login.identity() ? "" : await login.token();
    const subject = token === null ? null : subjectOf(token);
    const isKnown = subject && (await this.users(list)).some(([, user]) => user.subject === subject);
    if (!login.identity() && !isKnown) await login.answered();
    const users = (await this.users(list)).filter((user) => find([user], login.identity(), subject));
    const here = find(users.filter(([, user]) => user.hub === hubOf(login.hub)), login.identity(), subject)?.[1];
    if (here && here.earlier !== UNIDENTIFIED) return { subject, movedId: here.earlier };
    for (const [id] of users.filter(([, user]) => user.hub !== here?.hub)) {
      const isPresent = await this.probe(prefixOf(id));
      if (isPresent !== false) return { subject, movedId: isPresent ? id : UNIDENTIFIED };
    }
    return { subject, movedId: undefined };
  }

  /** Whether the hub has one of a part's objects. Null if it does not answer. */
  private async probe(prefix: string): Promise<boolean | null> {
    const urls = (await this.storage.keys()).filter(([url, key]) => key === OBJECT && urlIn({ prefix }, url) && url !== prefix + LISTS).map(([url]) => url);
    const has = async (url: string): Promise<boolean | null> => {
      const record = (await this.storage.read(url)).get(OBJECT);
      return !!record && this.login.has(url.slice(prefix.length), decodeRecord<{ incarnation: string }>(record).incarnation);
    };
    for (let at = 0; at < urls.length; at += PROBES_AT_ONCE) {
      const answers = await Promise.all(urls.slice(at, at + PROBES_AT_ONCE).map(has));
      if (answers.includes(true)) return true;
      if (answers.includes(null)) return null;
    }
    return false;
  }

  /** By ID, the most recent first. An earlier client may have added some to the copy of the list. */
  private async users(list: string): Promise<[string, User][]> {
    const readCopy = async (): Promise<Map<string, Uint8Array>> => this.storage.read(EARLIER_LIST);
    const records = new Map([...(await readCopy().catch(() => [])), ...(await this.storage.read(list))]);
    return [...records].map(([id, bytes]): [string, User] => [id, decodeRecord(bytes)]).sort(([, a], [, b]) => b.time - a.time);
  }
}

function recordOf({ list, id, user }: Pick<Part, "list" | "id" | "user">): RecordChange {
  return { url: list, key: id, value: encodeRecord(user) };
}

function prefixed({ prefix }: Part, changes: RecordChange[]): RecordChange[] {
  return prefix ? changes.map((change) => ({ ...change, url: prefix + change.url })) : changes;
}

/** The object's URL, or "" for a record that is not in the part. An object's URL has no space. */
function urlIn({ prefix }: Pick<Part, "prefix">, stored: string): string {
  const start = stored.indexOf(" ") + 1;
  return stored !== LIST && stored.slice(0, start) === prefix ? stored.slice(start) : "";
}

/** `subject` is null if the token could not be fetched. No other user can have signed in then, so the last one is taken. */
function find(users: [string, User][], identity: string, subject: string | null): [string, User] | undefined {
  const bySubject = users.filter(([, user]) => subject === null || user.subject === subject);
  if (identity) return users.find(([, user]) => user.identity === identity) ?? bySubject.find(([, user]) => !user.identity);
  return bySubject[0] ?? users.find(([, user]) => user.identity !== "" && subject?.endsWith(` ${user.identity}`));
}

function hubOf(url: string): string {
  const { host, pathname } = new URL(url);
  return host + pathname.replace(/\/(sync)?$/, "");
}

function prefixOf(id: string): string {
  return id === FIRST ? "" : `${id} `;
}

function subjectOf(token: string): string {
  try {
    const payload = atob(token.split(".")[1]!.replaceAll("-", "+").replaceAll("_", "/"));
    const claims = JSON.parse(payload);
    const { iss = "", sub } = claims;
    if (typeof sub === "string") return `${iss} ${sub}`;
    // Two large numbers can parse to the same double.
    const digits = [...payload.matchAll(/"sub"\s*:\s*(-?\d+)/g)].find((match) => Number(match[1]) === sub)?.[1];
    // Without `sub`, the hub takes the user from a claim that only it knows.
    return `${iss} ${digits ?? JSON.stringify(Object.entries(claims).filter(([name]) => !PER_TOKEN_CLAIMS.includes(name)))}`;
  } catch {
    return "";
  }
}
