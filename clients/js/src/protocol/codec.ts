// The bytes of the sync-api: one table of messages, read by the encoder, the decoder and the type
// checker. docs/reference/protocol.md says what the messages mean; tests/unit/bus/golden keeps this table and
// the one in C++ equal.
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";

type Encoder = encoding.Encoder;
type Decoder = decoding.Decoder;

/** The version of the sync-api, and the WebSocket subprotocol that names it. */
export const VERSION = 1;
export const SUBPROTOCOL = "syncline.v1";

/** A list longer than this is malformed. */
const LIST_MAX = 100_000;

/** A JSON value, as lib0's `any` carries it. */
export type Json = null | boolean | number | string | Json[] | { [key: string]: Json };
/** JSON that a program passes. A value whose type is an interface is no `Json`, so objects are checked only at run time. */
export type JsonInput = Json | object;

/** Where a replica stands in an object's sequence of changes. */
export interface Position {
  incarnation: string;
  seq: number;
}
/** One author's share of a batch. `by` is "" where nobody can tell. */
export interface Part {
  by: string;
  update: Uint8Array;
}
/** One operation of an edit that the hub makes. */
export interface EditOp {
  /** "set_data" and "replace_data" store a "$type" member as data. */
  op: "set" | "delete" | "text" | "replace" | "set_data" | "replace_data" | "add" | "merge" | "increment" | "test" | "get" | "move" | "copy";
  pointer: string;
  /** Without it, "test" requires that nothing is there, and "increment" adds 1. */
  value?: JsonInput;
  /** The source of "move" and "copy". */
  from?: string;
  /** For "set": the value that the caller had read. Only the difference to `value` is written. */
  base?: JsonInput;
}
export interface Entry {
  url: string;
  about: Json;
}

/** A frame that is not what the protocol says. */
export class MalformedFrame extends Error {
  override name = "MalformedFrame";
}

interface Kind<T> {
  write(encoder: Encoder, value: T): void;
  read(decoder: Decoder): T;
}

const uint: Kind<number> = { write: encoding.writeVarUint, read: decoding.readVarUint };
const byte: Kind<number> = { write: encoding.writeUint8, read: decoding.readUint8 };
const string: Kind<string> = { write: encoding.writeVarString, read: decoding.readVarString };
const any: Kind<Json> = {
  write: (encoder, value) => void encoding.writeAny(encoder, value as never),
  read: (decoder) => (decoding.readAny(decoder) ?? null) as Json,
};
const bytes: Kind<Uint8Array> = {
  write: encoding.writeVarUint8Array,
  // A copy: a view would keep the whole frame alive.
  read: (decoder) => decoding.readVarUint8Array(decoder).slice(),
};
const flag: Kind<boolean> = {
  write: (encoder, value) => encoding.writeUint8(encoder, value ? 1 : 0),
  read: (decoder) => {
    const value = decoding.readUint8(decoder);
    if (value > 1) throw new MalformedFrame("a flag is neither 0 nor 1");
    return value === 1;
  },
};

function record<T extends object>(fields: { [K in keyof T]: Kind<T[K]> }): Kind<T> {
  const entries = Object.entries(fields) as [keyof T, Kind<T[keyof T]>][];
  return {
    write: (encoder, value) => entries.forEach(([name, kind]) => kind.write(encoder, value[name])),
    read: (decoder) =>
      Object.fromEntries(entries.map(([name, kind]) => [name, kind.read(decoder)])) as T,
  };
}

function list<T>(kind: Kind<T>): Kind<T[]> {
  return {
    write: (encoder, values) => {
      encoding.writeVarUint(encoder, values.length);
      values.forEach((value) => kind.write(encoder, value));
    },
    read: (decoder) => {
      const count = decoding.readVarUint(decoder);
      const left = decoder.arr.length - decoder.pos;
      if (count > left || count > LIST_MAX) throw new MalformedFrame("a list is too long");
      return Array.from({ length: count }, () => kind.read(decoder));
    },
  };
}

function optional<T>(kind: Kind<T>): Kind<T | null> {
  return {
    write: (encoder, value) => {
      flag.write(encoder, value !== null);
      if (value !== null) kind.write(encoder, value);
    },
    read: (decoder) => (flag.read(decoder) ? kind.read(decoder) : null),
  };
}

const position = record<Position>({ incarnation: string, seq: uint });
const part = record<Part>({ by: string, update: bytes });
const opFields = { op: string as Kind<EditOp["op"]>, pointer: string, value: any };
const op = record<Omit<EditOp, "from" | "base">>(opFields);
const fullOp = record<Required<EditOp>>({ ...opFields, from: string, base: any });
const entry = record<Entry>({ url: string, about: any });

const subscribed = {
  channel: uint,
  access: any,
  owner: string,
  epoch: uint,
  position,
  may_write: string,
  state_vector: bytes,
  complete: flag,
  durable: flag,
  missing: list(part),
  schema: any,
};

/** Every message: its type number, and its fields in wire order. Numbers are never reused. */
const layouts = {
  // To the room; presence, event, ping and pong travel both ways.
  hello: [1, { version: uint, token: string, identity: string, session: string, features: list(string) }],
  create: [
    2,
    { url: string, nonce: string, schema: any, access: any, state: bytes, invite: list(string), durable: flag },
  ],
  invite: [3, { url: string, identity: string }],
  subscribe: [4, { url: string, since: optional(position), state_vector: bytes, live: flag }],
  update: [5, { channel: uint, sequence: uint, relayed: flag, update: bytes }],
  presence: [6, { channel: uint, awareness: bytes }],
  event: [7, { channel: uint, name: string, value: any, by: string }],
  read: [8, { url: string, root: string, kind: string, pointer: string }],
  describe: [9, { url: string }],
  list: [10, { glob: string, after: string, limit: uint }],
  edit: [11, { url: string, root: string, kind: string, ops: list(op) }],
  unsubscribe: [12, { channel: uint }],
  delete: [13, { url: string }],
  ping: [14, { nonce: uint }],
  pong: [15, { nonce: uint }],
  set_access: [16, { url: string, access: any, if_epoch: uint }],
  transfer: [17, { url: string, to: string, at_once: flag, leave: flag, if_epoch: uint }],
  take_over: [18, { url: string }],
  decline: [19, { url: string, what: string, reason: string }],
  kick: [20, { url: string, identity: string, reason: string }],
  handle: [21, { channel: uint, actions: list(string) }],
  answer: [
    22,
    { channel: uint, question: uint, ok: flag, value: any, code: uint, reason: string, message: string },
  ],
  execute: [23, { url: string, method: string, parameters: any }],
  heard: [24, { url: string, what: string, by: string }],
  compact: [25, { url: string, mode: uint }],
  id_map: [26, { url: string, incarnation: string }],
  history: [27, { url: string, op: string, arguments: any }],
  inspect: [28, { url: string, op: string, arguments: any }],
  tentative_update: [29, { channel: uint, sequence: uint, relayed: flag, update: bytes, tentative: bytes }],
  whole_update: [54, { channel: uint, sequence: uint, relayed: flag, update: bytes, tentative: bytes }],
  partial_subscribe: [31, { url: string, since: optional(position), state_vector: bytes, live: flag, only: any }],
  conditional_edit: [56, { url: string, root: string, kind: string, ops: list(fullOp) }],
  watch_list: [57, { list: uint, glob: string, after: string, limit: uint, only: list(string) }],
  watch_query: [67, { list: uint, glob: string, after: string, limit: uint, only: list(string), options: any }],
  unwatch_list: [58, { list: uint }],
  file: [61, { url: string, op: string, file: string, offset: uint, size: uint, media_type: string, bytes }],
  set_schema: [64, { url: string, schema: any, ops: list(fullOp), min_app_version: any, if_epoch: uint, dry_run: flag, once: flag }],
  set_member: [65, { url: string, identity: string, role: any, remove: flag }],
  // From the room.
  welcome: [32, { identity: string, session: string, limits: any, features: list(string) }],
  refused: [33, { code: uint, reason: string, message: string, rule: string }],
  created: [34, { channel: uint, epoch: uint, access: any, owner: string, position }],
  provisional: [35, {}],
  subscribed: [36, subscribed],
  subscribed_to_part: [63, { ...subscribed, read_paths: list(string) }],
  current: [37, { channel: uint, seq: uint }],
  ack: [38, { channel: uint, upto: uint, durable: flag, first: uint, seq: uint, epoch: uint }],
  update_refused: [
    39,
    {
      channel: uint,
      sequence: uint,
      code: uint,
      reason: string,
      message: string,
      rule: string,
      paths: list(string),
      correction: byte,
      deletes: bytes,
      epoch: uint,
    },
  ],
  updated: [40, { channel: uint, first: uint, seq: uint, epoch: uint, parts: list(part) }],
  changed: [41, { channel: uint, epoch: uint, owner: string, access: any, may_write: string }],
  invitation: [42, { url: string, from: string, schema: any, summary: any }],
  value: [43, { value: any }],
  entries: [44, { entries: list(entry) }],
  done: [45, {}],
  done_with_warnings: [55, { warnings: list(string) }],
  unsubscribed: [46, { channel: uint, code: uint, reason: string }],
  deleted: [47, { channel: uint, url: string }],
  offer: [48, { url: string, from: string, until_ms: uint }],
  declined: [49, { url: string, what: string, by: string, reason: string }],
  asked: [50, { channel: uint, question: uint, action: string, by: string, value: any }],
  piece: [51, { last: flag, bytes }],
  list_changed: [59, { list: uint, entries: list(entry), removed: list(string), more: flag }],
  query_changed: [68, { list: uint, entries: list(entry), removed: list(string), more: flag, summary: any }],
  list_ended: [60, { list: uint, code: uint, reason: string, message: string }],
  file_part: [62, { bytes }],
} as const;

/** `mode` of `compact`. */
export const COMPACT = { now: 0, autoOn: 1, autoOff: 2 } as const;

/** `correction` of `update_refused`. */
export const CORRECTION = { none: 0, deletes: 1, rebuild: 2 } as const;

type Layouts = typeof layouts;
type Fields<N extends keyof Layouts> = {
  [F in keyof Layouts[N][1]]: Layouts[N][1][F] extends Kind<infer T> ? T : never;
};

export type MessageName = keyof Layouts;
/** The message of that name. `request` is 0 where it is no request and no reply. */
export type MessageOf<N extends MessageName> = { type: N; request: number } & Fields<N>;
export type Message = { [N in MessageName]: MessageOf<N> }[MessageName];
/** A type this version does not know. */
export interface UnknownMessage {
  type: "unknown";
  number: number;
  request: number;
}

type AnyLayout = readonly [number, Record<string, Kind<unknown>>];
/** The fields are listed once, since each write is encoded and its `ack` decoded. */
const formats = (Object.entries(layouts) as unknown as [MessageName, AnyLayout][]).map(([name, [number, fields]]) => ({ name, number, fields: Object.entries(fields) }));
const byName = new Map(formats.map((format) => [format.name, format]));
const byNumber = new Map(formats.map((format) => [format.number, format]));

export function encode(message: Message): Uint8Array {
  const { number, fields } = byName.get(message.type)!;
  const encoder = encoding.createEncoder();
  encoding.writeVarUint(encoder, number);
  encoding.writeVarUint(encoder, message.request);
  for (const [name, kind] of fields) {
    kind.write(encoder, (message as unknown as Record<string, unknown>)[name]);
  }
  return encoding.toUint8Array(encoder);
}

/** A copy of `frame` with another request ID. */
export function withRequest(frame: Uint8Array, request: number): Uint8Array {
  const [decoder, encoder] = [decoding.createDecoder(frame), encoding.createEncoder()];
  encoding.writeVarUint(encoder, decoding.readVarUint(decoder));
  decoding.readVarUint(decoder);
  encoding.writeVarUint(encoder, request);
  encoding.writeUint8Array(encoder, frame.subarray(decoder.pos));
  return encoding.toUint8Array(encoder);
}

/** Reads one frame completely; throws MalformedFrame. */
export function decode(frame: Uint8Array): Message | UnknownMessage {
  const decoder = decoding.createDecoder(frame);
  let name = "frame";
  try {
    const number = decoding.readVarUint(decoder);
    const request = decoding.readVarUint(decoder);
    const known = byNumber.get(number);
    if (!known) return { type: "unknown", number, request };
    name = known.name;
    const message: Record<string, unknown> = { type: name, request };
    for (const [field, kind] of known.fields) message[field] = kind.read(decoder);
    if (decoder.pos !== frame.length) {
      throw new MalformedFrame(`${Math.abs(frame.length - decoder.pos)} bytes too many or too few`);
    }
    return message as unknown as Message;
  } catch (cause) {
    const why = cause instanceof Error ? cause.message : String(cause);
    throw new MalformedFrame(`${name} message: ${why} (at byte ${decoder.pos})`, { cause });
  }
}
