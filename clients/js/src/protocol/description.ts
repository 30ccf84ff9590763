// The result of Syncer.describe(), as the hub sends it.
import type { Json } from "./codec.js";
import type { Kick, Member } from "./members.js";

/** An object's metadata and sizes. */
export type Description = {
  url: string;
  owner: string;
  /** The name of a preset, or a rule set. */
  access: Json;
  /** The object that holds this subdocument, or null. */
  parent: string | null;
  /** Counts the changes of owner, access rules, roles and schema. */
  epoch: number;
  incarnation: string;
  /** The position of the latest change. */
  seq: number;
  durable: boolean;
  /** A JSON Schema, or null. */
  schema: Json;
  /** The lowest `appVersion` that may subscribe. */
  min_app_version: number;
  created_ms: number;
  invited: string[];
  /** As from `Syncer.members`. */
  members: Member[];
  kicked: Kick[] | null;
  offered_to: string | null;
  declined: { by: string; what: string; reason: string }[];
  subscribers: number;
  /** The stored size, and the size that a compaction would leave. */
  bytes: number;
  content_bytes: number;
  /** The number and the size of its files. Null if rules hide a part. */
  files: number | null;
  file_bytes: number | null;
  auto_compact: boolean;
  history: boolean;
  /** The clock of each Yjs client ID. */
  state_vector: Record<string, number>;
  /** The kind of each root type, by name. */
  roots: Record<string, string>;
  warnings?: string[];
};
