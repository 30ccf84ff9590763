// Checks the values of events and methods, which travel outside the document.
import { logError, unshareable } from "../base/error.js";

/**
 * Throws 400 for a cycle, or a bigint beyond 64 bits. Logs the first built-in object that will arrive as `{}`,
 * such as a Date. Released programs send those, and class instances, in members that no receiver reads.
 * `name` says in messages what the value is.
 */
export function checkSendable(value: unknown, name: string): void {
  const ancestors: unknown[] = [];
  let isLogged = false;
  const check = (part: unknown, at: string): void => {
    const error = (what: string): Error =>
      unshareable(`the ${what}`, at ? `${at} of ${name}` : name, "use JSON");
    if (typeof part === "bigint" && BigInt.asIntN(64, part) !== part) throw error("bigint");
    if (typeof part !== "object" || part === null) return;
    if (ArrayBuffer.isView(part) && "length" in part) return;
    if (ancestors.includes(part)) throw error("cycle");
    const members = Object.entries(part);
    const kind = Object.prototype.toString.call(part).slice(8, -1);
    if (members.length === 0 && kind !== "Object" && kind !== "Array" && !isLogged) {
      isLogged = true;
      logError(error(kind === "Map" || kind === "Set" ? "Map or Set" : kind));
    }
    ancestors.push(part);
    for (const [key, member] of members) check(member, `${at}/${key}`);
    ancestors.pop();
  };
  check(value, "");
}
