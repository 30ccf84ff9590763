// What the hub tells a subscriber about an object, besides its content.
import type { Json, MessageOf } from "./codec.js";

/** "all": everything; "none": nothing; "paths": the rules decide path by path. */
export type MayWrite = "all" | "none" | "paths";

/** An object's metadata, as this session sees it. */
export interface Metadata {
  owner: string;
  access: Json;
  schema: Json;
  mayWrite: MayWrite;
  epoch: number;
  durable: boolean;
  /** The patterns of the rules that hide parts of the copy, as "ROOT:/PATTERN". */
  readPaths?: string[];
  /** The last answers of `useCan`, and the rights under which they were given (bindings/stored_answers.ts). */
  can?: { rights: string; answers: [action: string, path: string, allow: boolean][] };
}

/** The answer to a subscription. Only a partial copy gets `read_paths`. */
export type Subscribed = MessageOf<"subscribed"> & { read_paths?: string[] };

export function metadataOf(message: Subscribed): Metadata {
  const { owner, access, epoch, durable, schema, read_paths: readPaths = [] } = message;
  return {
    owner,
    access,
    epoch,
    durable,
    mayWrite: message.may_write as MayWrite,
    schema,
    readPaths,
  };
}
