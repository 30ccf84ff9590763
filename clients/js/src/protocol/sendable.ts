// Checks the values of events and methods, which travel outside the document.
import { unshareable } from "../base/error.js";

/**
 * Throws 400 for a cycle, a bigint beyond 64 bits, and a built-in object that would arrive as `{}`, such as a Date.
 * Unlike a write, it accepts class instances and their methods: released programs send those for their data members.
 */
export function checkSendable(value: unknown, at = "", ancestors: unknown[] = []): void {
  const fail = (what: string): never => {
    throw unshareable(`the ${what}`, at, "use JSON");
  };
  if (typeof value === "bigint" && BigInt.asIntN(64, value) !== value) fail("bigint");
  if (typeof value !== "object" || value === null) return;
  if (ArrayBuffer.isView(value) && "length" in value) return;
  if (ancestors.includes(value)) fail("cycle");
  const members = Object.entries(value);
  const kind = Object.prototype.toString.call(value).slice(8, -1);
  if (members.length === 0 && kind !== "Object" && kind !== "Array") fail(kind);
  ancestors.push(value);
  for (const [key, member] of members) checkSendable(member, `${at}/${key}`, ancestors);
  ancestors.pop();
}
