// Checks the values of events, methods and settings, which travel outside the document.
import { unshareable } from "../base/error.js";
import type { Json } from "./codec.js";

/**
 * Returns `value` with each Date as its ISO text. Throws 400 for a cycle, a bigint beyond 64 bits, a function, a symbol, an invalid Date,
 * and any other built-in object but a Uint8Array, such as a Map, which would arrive as `{}`. `name` says in messages what the value is.
 */
export function sendable(value: unknown, name: string): Json {
  const ancestors: unknown[] = [];
  const check = (part: unknown, at: string): unknown => {
    const error = (what: string): Error =>
      unshareable(`the ${what}`, at ? `${at} of ${name}` : name, "use JSON");
    if (typeof part === "bigint" && BigInt.asIntN(64, part) !== part) throw error("bigint");
    if (typeof part === "function" || typeof part === "symbol") throw error(typeof part);
    if (typeof part !== "object" || part === null) return part;
    const kind = Object.prototype.toString.call(part).slice(8, -1);
    if (part instanceof Date && isNaN(part.getTime())) throw error("invalid Date");
    if (part instanceof Date) return part.toJSON();
    if (kind === "Uint8Array") return part;
    if (ArrayBuffer.isView(part)) throw error(kind);
    if (ancestors.includes(part)) throw error("cycle");
    const isInstance = ![Object.prototype, null].includes(Object.getPrototypeOf(part));
    // An instance may have its methods as members.
    const members = Object.entries(part).map(([key, its]): [string, unknown] => [
      key,
      isInstance && typeof its === "function" ? undefined : its,
    ]);
    if (members.length === 0 && kind !== "Object" && kind !== "Array")
      throw error(kind === "Map" || kind === "Set" ? "Map or Set" : kind);
    ancestors.push(part);
    const copy = Array.isArray(part)
      ? part.map((item, index) => check(item, `${at}/${index}`))
      : Object.fromEntries(members.map(([key, member]) => [key, check(member, `${at}/${key}`)]));
    ancestors.pop();
    return copy;
  };
  return check(value, "") as Json;
}
