// Where in an object a read or an edit without a subscription looks, and in which format.
import { malformed, refuseUnknown } from "../base/error.js";

export type DocumentFormat = "prosemirror" | "delta" | "xml" | "slate" | "markdown" | "html";

/** Tiptap's StarterKit, ProseMirror's basic schema with lists, or Milkdown with GitHub's extensions. */
export type EditorPreset = "tiptap" | "prosemirror" | "milkdown";

/** What an editor has of Markdown's nodes and marks. The keys of `nodes` and `marks` are Tiptap's names. */
export interface EditorDescription {
  extends?: EditorPreset;
  /** The editor's name for a node; true for the usual one; false if it lacks the node. */
  nodes?: Record<string, string | boolean>;
  marks?: Record<string, string | boolean>;
  /** The marks that each mark excludes; "_" stands for all others. */
  excludes?: Record<string, string[]>;
  inlineImages?: boolean;
  /** Whether a task may hold other blocks than paragraphs. */
  nestedTasks?: boolean;
}

export type EditorSchema = EditorPreset | EditorDescription;

export interface ReadOptions {
  /** The root type's name; "data" by default. */
  root?: string;
  /** The root's kind, if its content does not show it: "map", "array", "text" or "xml". */
  kind?: string;
  /** Reads or writes an editor's document in this format. Without `root`, the hub then chooses one. */
  as?: DocumentFormat;
  /** The editor's schema, for Markdown and HTML. */
  editor?: EditorSchema;
}

/** The fields `root` and `kind` of a request. */
export function placeOf({ as, editor, root = as ? "" : "data", kind = "", ...rest }: ReadOptions): {
  root: string;
  kind: string;
} {
  refuseUnknown(rest);
  if (as && kind) throw malformed('the options "as" and "kind" exclude each other');
  if (as) kind = `as:${as}`;
  if (editor === undefined) return { root, kind };
  if (!kind.startsWith("as:")) throw malformed('the option "editor" needs the option "as"');
  return { root, kind: `${kind};${typeof editor === "string" ? editor : JSON.stringify(editor)}` };
}
