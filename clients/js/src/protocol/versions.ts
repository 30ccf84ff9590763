// The types of an object's history, and their conversion from and to the wire.
import { malformed } from "../base/error.js";
import type { Json } from "./codec.js";

/** Selects a version: by its number, by its name, or the newest at a time (a Date or an ISO 8601 text). */
export type VersionId = number | string | Date;

/** The creation of an object, or one accepted update. */
export interface Version {
  version: number;
  /** The author's identity. It is empty for the state that an object had when its history began. */
  by: string;
  time: Date;
  name?: string;
}

/** The options of `Syncer.history`. */
export interface VersionQuery {
  /** Lists the oldest versions after this one. */
  after?: number;
  /** Lists the newest versions before this one. */
  before?: number;
  /** 1,000 by default, and at most 10,000. */
  limit?: number;
  /** Lists only named versions. */
  named?: boolean;
}

export interface VersionList {
  /** Every version from `first` to `last` can be read, and so can older ones that have a name. */
  first: number;
  last: number;
  /** Oldest first. */
  versions: Version[];
}

export interface RevertResult {
  /** The newest version after the revert. */
  version: number;
  /** False if the object had that content already, so that no version was added. */
  changed: boolean;
}

export interface RevertOptions {
  /** The paths to restore, as "/a/b", "ROOT:/a" or "ROOT:". They name map keys. By default the whole object. */
  only?: readonly string[] | undefined;
}

type WireVersion = Omit<Version, "time"> & { time: string };

export function versionArgument(at: VersionId): Json {
  if (typeof at === "number" || typeof at === "string") return at;
  if (at instanceof Date && !Number.isNaN(at.getTime())) return at.toISOString();
  throw malformed(`invalid version ${String(at)}: expected a number, a name or a Date`);
}

export function versionFrom(value: Json): Version {
  const entry = value as unknown as WireVersion;
  return { ...entry, time: new Date(entry.time) };
}

export function versionListFrom(value: Json): VersionList {
  const { first, last, versions } = value as unknown as {
    first: number;
    last: number;
    versions: Json[];
  };
  return { first, last, versions: versions.map(versionFrom) };
}
