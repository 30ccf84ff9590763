// An object's members and its user's rights, as the React, Vue and Svelte bindings show them.
import { equalityDeep } from "lib0/function";
import { logError } from "../base/error.js";
import type { SynclineError } from "../base/error.js";
import type { ObjectMembers } from "../protocol/members.js";
import type { MayWrite } from "../protocol/metadata.js";
import { isTransient, RETRY_PAUSE } from "../protocol/requests.js";
import type { DataObject } from "../client/data_object.js";
import { constant, copyKey } from "./sources.js";
import type { MaybeObject, Source } from "./sources.js";
import { recall, remember } from "./stored_answers.js";

/** The result of `useMembers`. Offline, it has the last known members. */
export interface MembersState extends ObjectMembers {
  /** True until the hub has answered. */
  loading: boolean;
  /** Why the hub does not list the members, or why the object ended. */
  error: SynclineError | null;
}

export const NO_MEMBERS: MembersState = { members: [], kicked: null, loading: true, error: null };

const WRITES = ["write", "add", "change", "remove"];

export function membersSource(object: MaybeObject): Source<MembersState> {
  if (!object) return constant(NO_MEMBERS);
  const { subscribe, read } = answerSource<MembersState>(copyKey(object), {
    object,
    ask: async () => ({
      ...(await object.hub.members(object.url)),
      loading: false,
      error: null,
    }),
    failed: (error) => ({ ...NO_MEMBERS, loading: false, error }),
  });
  return { subscribe, read: () => read() ?? NO_MEMBERS };
}

export function canSource(object: MaybeObject, action: string, path = ""): Source<boolean> {
  if (!object) return constant(false);
  const decision = (allow: boolean): { allow: boolean; mayWrite: MayWrite } => ({
    allow,
    mayWrite: object.mayWrite,
  });
  const { subscribe, read } = answerSource(copyKey(object, action, path), {
    object,
    ask: () => object.hub.can(object.url, action, path).then(decision),
    answered: ({ allow }) => remember(object, action, path, allow),
    failed(error) {
      if (error.code === 400) logError(error);
      return decision(false);
    },
  });
  let shown = false;
  const current = (): boolean => {
    if (object.ended) return false;
    const { mayWrite, hub } = object;
    const last = read();
    const isWrite = WRITES.includes(action);
    // The last answer is more exact than `mayWrite`, unless that has changed since.
    if (last && (!isWrite || last.mayWrite === mayWrite)) return last.allow;
    const stored = recall(object, action, path);
    if (stored !== undefined && hub.state !== "connected") return stored;
    if (!isWrite) return stored !== undefined && shown;
    // A control must not flash before the answer, or at each attempt to reconnect.
    const expectsAnswer = hub.state === "connected" || hub.state === "connecting";
    return mayWrite === "paths" && expectsAnswer ? shown : mayWrite !== "none";
  };
  return { subscribe, read: () => (shown = current()) };
}

interface Query<T> {
  object: DataObject<object>;
  ask(): Promise<T>;
  /** Receives each answer that is up to date, also one for a lasting error. */
  answered?(answer: T): void;
  /** Returns the answer that stands for a lasting error. */
  failed(error: SynclineError): T;
}

/** Has an entry only while a component is subscribed. */
const answers = new Map<string, LiveAnswer<unknown>>();

/** The sources with the same `key` share their requests. */
function answerSource<T>(key: string, query: Query<T>): Source<T | undefined> {
  return {
    subscribe(changed) {
      const answer = answers.get(key) ?? new LiveAnswer(query);
      answers.set(key, answer);
      answer.listeners.add(changed);
      return () => {
        answer.listeners.delete(changed);
        // StrictMode and route changes mount the next component in the same turn.
        queueMicrotask(() => {
          if (answer.listeners.size > 0 || answers.get(key) !== answer) return;
          answers.delete(key);
          answer.close();
        });
      };
    },
    read: () => answers.get(key)?.value as T | undefined,
  };
}

/** The hub's last answer to a query. It asks again at each `access` event, which also follows a reconnect. */
class LiveAnswer<T> {
  value: T | undefined;
  readonly listeners = new Set<() => void>();
  /** Whether the last request, if there is one, is out of date. */
  private isDue = true;
  private isAsking = false;
  private isClosed = false;
  private retry: ReturnType<typeof setTimeout> | undefined;
  private readonly ends: (() => void)[];

  constructor(private readonly query: Query<T>) {
    const { object } = query;
    const ended = (error: SynclineError): void => {
      this.close();
      this.show(query.failed(error));
    };
    this.ends = [
      object.on("access", () => {
        this.isDue = true;
        void this.askIfDue();
        this.show(this.value); // `mayWrite` may have changed
      }),
      // An object that was created offline reaches the hub without an `access` event.
      object.on("synced", () => void this.askIfDue()),
      object.on("ended", ended),
      object.hub.on("state", () => this.show(this.value)),
    ];
    if (object.ended) ended(object.ended);
    void this.askIfDue();
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.retry);
    for (const end of this.ends) end();
  }

  /** One request runs at a time, so a burst of changes costs few. */
  private async askIfDue(): Promise<void> {
    const { query } = this;
    if (!this.isDue || this.isAsking || this.isClosed || query.object.channel === 0) return;
    clearTimeout(this.retry);
    [this.isDue, this.isAsking] = [false, true];
    const answer = await query
      .ask()
      .catch((error: SynclineError) => (isTransient(error) ? undefined : query.failed(error)));
    this.isAsking = false;
    if (this.isDue || this.isClosed) return this.askIfDue();
    if (answer === undefined) {
      this.isDue = true;
      this.retry = setTimeout(() => void this.askIfDue(), RETRY_PAUSE);
      return;
    }
    query.answered?.(answer);
    if (!equalityDeep(answer, this.value)) this.show(answer);
  }

  private show(value: T | undefined): void {
    this.value = value;
    for (const listener of [...this.listeners]) listener();
  }
}
