// Decides from the text of the public headers whether a demangled symbol belongs to the public API.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { output, repository } from "./support.mjs";

const directory = join(repository, "include/syncline");
const headers = readdirSync(directory)
  .map((name) => readFileSync(join(directory, name), "utf8"))
  .join("\n")
  .replace(/\/\/.*/g, "");

const captures = (text, pattern) => [...text.matchAll(pattern)].map((match) => match[1]);
// Types that the headers define. A type that is only declared there, such as Syncer::Impl, is private.
const types = new Set(captures(headers, /\b(?:class|struct) (?:\[\[nodiscard\]\] )?(\w+)(?: : [^;{]*|[^;{<>]*)\{/g));
const functions = new Set(captures(headers, /^(?:\S.*? | {2}friend .*? (?=operator))(\w+|operator[^\s(]+)\(/gm));

/** Whether `symbol` is a member of a public class, or a function that the headers declare for public types. */
export function isPublic(symbol) {
  const match = /^(?:(?:typeinfo|typeinfo name|vtable) for )?syncline::(?:detail::|doc::)?([^(]*)(.*)$/.exec(symbol);
  if (!match) return false;
  const scopes = match[1].replace(/\[abi:\w+\]/, "").replace(/(?<!operator<?)<.*/, "").split("::");
  const name = match[2] ? scopes.pop() : "";
  if (scopes.length > 0) return scopes.every((scope) => types.has(scope));
  return functions.has(name) && captures(match[2], /syncline::(?!detail::)(?:doc::)?(\w+)/g).every((type) => types.has(type));
}

/** The demangled names that `nm` lists with `args`, of the symbol types that `kinds` matches. */
export function symbols(args, kinds) {
  // The weak symbols of an unoptimized build are more than a string can hold.
  const script = 'set -o pipefail; nm --defined-only --demangle "${@:2}" | sed -nE "s/^[0-9a-f]+ ($1) //p"';
  return new Set(output("bash", ["-c", script, "-", kinds.source, ...args]).split("\n").filter(Boolean));
}
