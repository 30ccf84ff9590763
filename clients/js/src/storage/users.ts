// One user's part of a storage. A user is an identity at a hub.
//
// The records under the URL "" list the users. The first user's URLs have no prefix, so a storage that
// predates the list belongs to the first one that opens it.
import { randomId } from "../random.js";
import { decodeRecord, encodeRecord } from "./records.js";
import type { RecordChange, Storage } from "./storage.js";

const LIST = "";
const FIRST = "first";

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
    const release = await this.storage.lock(LIST);
    try {
      const users = await this.users();
      const [hub, identity] = [hubOf(login.hub), login.identity()];
      const here = users.filter(([, user]) => user.hub === hub);
      const [id, stored] = find(here, identity, subject) ?? [users.length === 0 ? FIRST : randomId(), null];
      const user = { hub, identity: identity || (stored?.identity ?? ""), subject: subject || (stored?.subject ?? ""), time: Date.now() };
      this.chosen = { id, user, prefix: id === FIRST ? "" : `${id} ` };
      if (here[0]?.[0] !== id || stored?.identity !== user.identity || stored.subject !== user.subject) await this.store(id, user);
      return this.chosen.prefix;
    } finally {
      release();
    }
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

/** As with cookies, the port does not count, so a hub may move to another. */
function hubOf(url: string): string {
  const { hostname, pathname } = new URL(url);
  return hostname + pathname.replace(/\/(sync)?$/, "");
}

function subjectOf(token: string): string {
  try {
    const { iss = "", sub } = JSON.parse(atob(token.split(".")[1]!.replaceAll("-", "+").replaceAll("_", "/")));
    return typeof sub === "string" ? `${iss} ${sub}` : "";
  } catch {
    return "";
  }
}
