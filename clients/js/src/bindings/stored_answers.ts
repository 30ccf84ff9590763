// The hub's last answers to `can`, which stand in for it while offline. They are stored with the object's metadata.
import { baseOf } from "../document/incarnation.js";
import type { DataObject } from "../client/data_object.js";

/** The most answers for one object. Past it, the oldest allowed one goes, or else the oldest. */
const ANSWERS_MAX = 256;

/** Returns the last answer, unless there is none or the rights are known to have changed since. */
export function recall(
  object: DataObject<object>,
  action: string,
  path: string,
): boolean | undefined {
  return answersOf(object).find((each) => each[0] === action && each[1] === path)?.[2];
}

/** REQUIRES: the object has not ended. */
export function remember(
  object: DataObject<object>,
  action: string,
  path: string,
  allow: boolean,
): void {
  if (recall(object, action, path) === allow) return;
  const answers = answersOf(object).filter((each) => each[0] !== action || each[1] !== path);
  answers.push([action, path, allow]);
  if (answers.length > ANSWERS_MAX) {
    const allowed = answers.findIndex((each) => each[2]);
    answers.splice(Math.max(allowed, 0), 1);
  }
  const { rights, journal, lineage, rebuilding } = object.replica;
  rights.metadata.can = { rights: rightsOf(object), answers };
  // A rebuild stores the metadata when it ends.
  if (lineage.confirmed && !lineage.creation && !rebuilding)
    journal?.described(rights.metadata, lineage.incarnation);
}

function answersOf(object: DataObject<object>): [string, string, boolean][] {
  const { can } = object.replica.rights.metadata;
  return can?.rights === rightsOf(object) ? can.answers : [];
}

function rightsOf({ replica, epoch, mayWrite }: DataObject<object>): string {
  return `${baseOf(replica.lineage.incarnation)} ${epoch} ${mayWrite}`;
}
