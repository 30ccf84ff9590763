import { SynclineError } from "../error.js";
import { viewOfLiteral } from "../view/literals.js";

/** Returns the object that holds a collection. `what` names that for the error. */
export function storedMap<T extends object>(member: T, what: string): T {
  if (typeof member !== "object" || member === null || Array.isArray(member)) {
    throw new SynclineError(422, "schema", `${what} is stored in an object: initialize the member with {}`);
  }
  return viewOfLiteral(member);
}
