// One user's part of a storage. A user is an identity at a hub.
//
// The records under the URL "" list the users. The first user's URLs have no prefix, so a storage that
// predates the list belongs to the first one that opens it.
import { randomId } from "../random.js";
import { OBJECT } from "./journal.js";
import { decodeRecord, encodeRecord } from "./records.js";
import type { RecordChange, Storage } from "./storage.js";

const LIST = "";
const FIRST = "first";
/** How many stored objects a hub at a new port is asked for. */
const PROBES_MAX = 4;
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
  private choosing: Promise<string> | null = null;
  private chosen: { id: string; user: User; prefix: string } | null = null;

  constructor(
    private readonly storage: Storage,
    private readonly login: Login,
  ) {}

  /** Notes the identity that the hub has confirmed. Returns the user's, if that is another one. */
  confirm(identity: string): string | null {
    const { chosen } = this;
    if (!chosen || chosen.user.identity === identity) return null;
    if (chosen.user.identity) return chosen.user.identity;
    chosen.user.identity = identity;
    // If this fails, the next connection of a later syncer repeats it.
    this.store(chosen.id, chosen.user).catch(() => {});
    return null;
  }

  async keys(): Promise<[string, string][]> {
    await this.prefix();
    return (await this.storage.keys()).flatMap(([url, key]): [string, string][] => (this.own(url) ? [[this.own(url), key]] : []));
  }

  async read(url: string): Promise<Map<string, Uint8Array>> {
    return this.storage.read((await this.prefix()) + url);
  }

  async write(changes: RecordChange[]): Promise<void> {
    if (!this.chosen) await this.prefix();
    return this.storage.write(this.prefixed(changes));
  }

  async lock(url: string): Promise<() => void> {
    return this.storage.lock((await this.prefix()) + url);
  }

  watch(listener: (records: Pick<RecordChange, "url" | "key">[]) => void): () => void {
    return this.storage.watch?.((records) => listener(records.map(({ url, key }) => ({ url: this.own(url), key })).filter(({ url }) => url))) ?? (() => {});
  }

  rescue(changes: RecordChange[]): void {
    if (this.chosen) this.storage.rescue?.(this.prefixed(changes));
  }

  close(): Promise<void> {
    return this.storage.close();
  }

  private prefixed(changes: RecordChange[]): RecordChange[] {
    const { prefix } = this.chosen!;
    return prefix ? changes.map((change) => ({ ...change, url: prefix + change.url })) : changes;
  }

  /** The object's URL, or "" for another user's record. An object's URL has no space. */
  private own(stored: string): string {
    const start = stored.indexOf(" ") + 1;
    return stored.slice(0, start) === this.chosen?.prefix ? stored.slice(start) : "";
  }

  private prefix(): Promise<string> {
    return (this.choosing ??= this.choose().catch((error) => {
      this.choosing = null;
      throw error;
    }));
  }

  private async choose(): Promise<string> {
    const { login } = this;
    const token = login.identity() ? "" : await login.token();
    const subject = token === null ? null : subjectOf(token);
    const isKnown = subject && (await this.users()).some(([, user]) => user.subject === subject);
    if (!login.identity() && !isKnown) await login.answered();
    const moved = await this.movedUser(subject);
    const release = await this.storage.lock(LIST);
    try {
      const users = await this.users();
      const [hub, identity] = [hubOf(login.hub), login.identity()];
      const here = users.filter(([, user]) => user.hub === hub);
      const [id, stored] = find(here, identity, subject) ?? moved ?? [users.length === 0 ? FIRST : randomId(), null];
      const user = { hub, identity: identity || (stored?.identity ?? ""), subject: subject || (stored?.subject ?? ""), time: Date.now() };
      this.chosen = { id, user, prefix: prefixOf(id) };
      if (here[0]?.[0] !== id || stored?.identity !== user.identity || stored.subject !== user.subject) await this.store(id, user);
      return this.chosen.prefix;
    } finally {
      release();
    }
  }

  /** The user at another port of the hub's host, unless the hub answers and lacks that user's objects. */
  private async movedUser(subject: string | null): Promise<[string, User] | undefined> {
    const hub = hubOf(this.login.hub);
    const users = (await this.users()).filter((user) => withoutPort(user[1].hub) === withoutPort(hub) && find([user], this.login.identity(), subject));
    if (users.some(([, user]) => user.hub === hub)) return undefined;
    for (const user of users) if (await this.mayBeAtHub(prefixOf(user[0]))) return user;
    return undefined;
  }

  private async mayBeAtHub(prefix: string): Promise<boolean> {
    const urls = (await this.storage.keys()).flatMap(([url, key]) => (key === OBJECT && url.slice(0, url.indexOf(" ") + 1) === prefix ? [url] : []));
    for (const url of urls.slice(0, PROBES_MAX)) {
      const record = (await this.storage.read(url)).get(OBJECT);
      if (record && (await this.login.has(url.slice(prefix.length), decodeRecord<{ incarnation: string }>(record).incarnation)) !== false) return true;
    }
    return false;
  }

  /** By ID, the most recent first. */
  private async users(): Promise<[string, User][]> {
    const records = await this.storage.read(LIST);
    return [...records].map(([id, bytes]): [string, User] => [id, decodeRecord(bytes)]).sort(([, a], [, b]) => b.time - a.time);
  }

  private store(id: string, user: User): Promise<void> {
    return this.storage.write([{ url: LIST, key: id, value: encodeRecord(user) }]);
  }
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

function withoutPort(hub: string): string {
  return hub.replace(/:\d+(?=\/|$)/, "");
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
