// A rejected edit in the form in which `resume` repeats it: a tree of the shared types that it changes.
// It is stored with the report. Values are typed forms. docs/internals/decisions/0104-resuming-by-key.md has the rules.
import type { Members } from "../../document/content.js";
import type { Kind, Run } from "../../document/version.js";

export type StoredId = [client: number, clock: number];

/** What was behind an insertion when it was made. Older patches lack it. */
export type Bound = StoredId | "end" | undefined;

export interface Patch {
  roots: PatchNode[];
  /** It has a move that another client's change has overtaken. */
  isOutdated?: boolean;
}

/** A part of a report that can be resumed by itself. */
export interface PatchPart {
  /** How many of the report's writes it repeats. They follow those of the earlier parts. */
  writes: number;
  patch: Patch;
}

/** Finds an element whose identity (document/element_index.ts) was unique in its list. */
export interface Lookup {
  identity: string;
  names: string[];
  /** How many elements of other lists had that identity. */
  others: number;
}

export interface PatchNode {
  /** The name of a root or member, or an index after the parent's splices. */
  step: string | number;
  kind: Kind;
  /** These three find an element. */
  id?: StoredId;
  lookup?: Lookup | undefined;
  outline?: string;
  /** Of a list, text or XML that is a map's member, if the hub had it. */
  memberId?: StoredId;
  /** It was moved or removed before the edit reached the hub. */
  isGone?: boolean;
  /** The edit's author has since removed it, or moved it with its changes. If it is missing, those are left out. */
  isWithdrawn?: boolean;
  /** If it may be put back: its content without the edit, and the identities of the unique records in it. */
  restore?: { content: unknown; holds: string[] };
  /** Of a text or XML inside a record: the hash of its content without the edit. */
  base?: string;

  members?: MemberEdit[];
  splices?: Splice[];
  text?: TextEdit[];
  /** Elements to remove wherever they have moved. Null for one that cannot be told from another. */
  removals?: (Lookup | null)[];
  children: PatchNode[];
}

export type MemberEdit = { key: string } & (
  | { type: "delete" }
  /** The writer saw no value there. */
  | { type: "add"; value: unknown }
  /** `was`: the string that this text replaces. */
  | { type: "update"; value: unknown; was?: string }
  /** An addition to a counter. */
  | { type: "count"; amount: number }
);

export interface Splice {
  index: number;
  /** The element before it. */
  left: StoredId | null;
  bound?: Bound;
  /** The list's length after the edit. */
  size?: number;
  /** In a short list: the IDs of all its elements after the edit, as by `idKey`. */
  seen?: string[] | undefined;
  removed: Removed[];
  inserted: { value: unknown; move?: string | undefined }[];
}

/** A list element that a splice removes. Older patches lack `id` and `twins`. */
export interface Removed {
  /** That of its JSON. */
  hash: string;
  id?: StoredId;
  /** If it has no key: how many equal elements the list still has after its removal. */
  twins?: number;
  /** It is equal in both halves of a move, and `moved` has the hashes of their typed forms. */
  move?: string | undefined;
  moved?: string[];
}

export type TextEdit = { index: number } & (
  | { inserted: Run[]; left: StoredId | null; right: StoredId | null; bound?: Bound }
  /** Removes the characters `old`, which begin at `id`, unless it has `formats` for them. */
  | { id: StoredId; old: string; formats?: Members }
);
