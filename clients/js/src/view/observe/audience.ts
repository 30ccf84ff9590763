// Finds the observers that accept a record of a subject: its own, and the deep ones of its ancestors.
import type { Path } from "../../document/changes.js";
import type { Observer } from "./delivery.js";
import { recordOf } from "./records.js";
import type { ChangeRecord, Fields } from "./records.js";
import type { Observation, Subject } from "./subject.js";

/** Queues a record for every observer that accepts it. */
export function notify(subject: Subject, fields: Fields): void {
  let shallow: ChangeRecord | undefined;
  forAudience(subject, (observation, observer, holder) => {
    if (!accepts(observation, subject, fields.type)) return;
    const path = observation.deep ? pathFrom(holder, subject) : undefined;
    if (path) observer.enqueue(recordOf(subject.object, fields, path));
    else if (path === undefined) observer.enqueue((shallow ??= recordOf(subject.object, fields)));
  });
}

/** Whether any observer would receive a record of one of these types now. */
export function isWanted(subject: Subject, ...types: string[]): boolean {
  let wanted = false;
  forAudience(
    subject,
    (observation) => (wanted ||= types.some((type) => accepts(observation, subject, type))),
  );
  return wanted;
}

function accepts({ accept }: Observation, { performing }: Subject, type: string): boolean {
  return accept.has(type) && !performing?.some((outer) => accept.has(outer));
}

function forAudience(
  subject: Subject,
  visit: (observation: Observation, observer: Observer, holder: Subject) => void,
  deepOnly = false,
): void {
  subject.observations?.forEach(
    (observation, observer) =>
      (observation.deep || !deepOnly) && visit(observation, observer, subject),
  );
  if (subject.parent) forAudience(subject.parent, visit, true);
}

function pathFrom(ancestor: Subject, subject: Subject): Path | null {
  if (ancestor === subject) return [];
  const key = subject.parent?.keyOf(subject);
  const above = key === undefined ? null : pathFrom(ancestor, subject.parent!);
  above?.push(key!);
  return above;
}
