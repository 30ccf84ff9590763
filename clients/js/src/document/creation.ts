// An object that this client is creating, or will create when it reaches the hub.
import * as Y from "yjs";
import { checkInteger, invalidOption, refuseUnknown, SynclineError } from "../base/error.js";
import { randomId } from "../base/random.js";
import type { Json, JsonInput, MessageOf } from "../protocol/codec.js";
import { sendable } from "../protocol/sendable.js";
import { baseOf, hash } from "./incarnation.js";
import { fill } from "./json.js";

type WithTexts<T> = T extends string
  ? T | Y.Text
  : T extends Uint8Array | Y.AbstractType<never> | Y.Text
    ? T
    : { [K in keyof T]: WithTexts<T[K]> };

/** The initial content for type `T`: any string may be a Y.Text. `T` is not inferred from it, since `[]` says too little. */
export type Initial<T> = [T] extends [infer Given]
  ? string extends keyof Given
    ? Given
    : WithTexts<Given>
  : never;

/** The settings of a new object. */
export interface CreateOptions {
  /** "owner", "open", "private", "members", or a rule set. The default is "members" on a hub with tokens, and otherwise "owner". */
  access?: JsonInput;
  /** A JSON Schema that the object must always satisfy. The hub rejects other writes with 422. */
  schema?: JsonInput;
  /** The identities that may read a private object. Each receives an invitation. */
  invite?: string[];
  /** If false, the hub keeps the object in memory only. */
  durable?: boolean;
  /** The lowest `appVersion` that may subscribe. */
  minAppVersion?: number;
  /** The first members, such as `{ "group:eng": "editor" }`. They need `administer`. If one is invalid, nothing is created. */
  members?: Readonly<Record<string, string | null>>;
}

export interface Creation extends Omit<CreateOptions, "members"> {
  /** The rules, or `{ members, access }`; null for the hub's default. A tab of version 0.6 sends that on, and would drop another field. */
  access: Json;
  schema: Json;
  invite: string[];
  durable: boolean;
  /** Makes the request repeatable: the hub recognises its own object by it. */
  nonce: string;
  /** The initial content, as an update. */
  state: Uint8Array;
  /** An object that already exists is opened instead. */
  orOpen: boolean;
  /** A list has shown the object, so `open` must not create it again. */
  mustExist?: boolean;
  /** When it was made, by the device's clock. Version 0.7 has not stored that. */
  time?: number;
}

/** Throws 400 for an invalid option. */
export function creationOf(state: Uint8Array, options: CreateOptions, orOpen: boolean): Creation {
  const {
    access = null,
    schema = null,
    invite = [],
    durable = true,
    minAppVersion = 0,
    members = {},
    ...rest
  } = options;
  refuseUnknown(rest);
  if (!Array.isArray(invite)) throw invalidOption("invite", "an array of identities");
  checkInteger("minAppVersion", minAppVersion);
  const isRole = (role: unknown): boolean => role === null || typeof role === "string";
  if (
    typeof members !== "object" ||
    !members ||
    Symbol.iterator in members ||
    !Object.values(members).every(isRole)
  )
    throw invalidOption("members", 'an object with roles, such as { "group:eng": "editor" }');
  return {
    access: sendable(
      Object.keys(members).length > 0 ? { members, access } : access,
      "the access rules",
    ),
    schema: sendable(schema, "the schema"),
    invite,
    durable,
    minAppVersion,
    nonce: randomId(),
    state,
    orOpen,
  };
}

/** The preset or rule set of the new object. */
export function rulesOf({ access }: Creation): Json {
  const { members, access: rules = null } = Object(access) as Record<string, Json | undefined>;
  return members ? rules : access;
}

/**
 * Encodes `initial` under a client ID that follows from the content. Clients that open an object
 * offline with the same initial content therefore edit the same Yjs items, and their edits merge.
 */
export function initialState(url: string, initial: object): Uint8Array {
  const draft = new Y.Doc();
  draft.clientID = 0;
  draft.transact(() => fill(draft.getMap("data"), initial));
  const doc = new Y.Doc();
  doc.clientID = hash(`${url} ${Y.encodeStateAsUpdate(draft).join()}`);
  doc.transact(() =>
    draft
      .getMap("data")
      .forEach((value, key) =>
        doc.getMap("data").set(key, value instanceof Y.AbstractType ? value.clone() : value),
      ),
  );
  return Y.encodeStateAsUpdate(doc);
}

/** Whether the object still has the rights of a room that a Yjs client has created. */
export function isOpenRoom({ owner, access }: { owner: string; access: Json }): boolean {
  return owner === "" && access === "open";
}

/** Returns the error for `open` if it restricts access, and `object` is such a room. */
export function openRoomError(
  url: string,
  wanted: Creation | null,
  object: { owner: string; access: Json },
): SynclineError | null {
  if (!wanted || wanted.access === null || rulesOf(wanted) === "open" || !isOpenRoom(object))
    return null;
  const advice =
    "give it an owner with transfer, which with tokens needs an admin, and then restrict it with setAccess";
  return new SynclineError(409, "open_room", `${url} is a Yjs room that is open to all: ${advice}`);
}

/** Whether the hub made the object for a Yjs client, no client has written to it, and this one may. */
export function isUnusedRoom({
  state_vector,
  position,
  owner,
  may_write,
}: MessageOf<"subscribed">): boolean {
  const isEmpty =
    Y.decodeStateVector(state_vector).size === 0 &&
    baseOf(position.incarnation) === position.incarnation;
  return isEmpty && may_write !== "none" && owner === "";
}
