// Turns the steps of a finished rebase into the reports that the program gets.
import * as Y from "yjs";
import { SynclineError } from "../base/error.js";
import { idsIn } from "../document/insertions.js";
import { deleteSetOfAll, deletionsFrom, unitAt } from "../document/updates.js";
import type { Units } from "../document/updates.js";
import type { Queued } from "../queue/edit.js";
import { hasReached, isAmong, movedMeanwhile, overtakenUnits } from "../rejected/overtaken.js";
import { OvertakenMoves } from "../rejected/overtaken_moves.js";
import { removedElements } from "../rejected/overtaken_removals.js";
import type { Effect } from "../rejected/resume/timeline.js";
import { joinTypingRuns } from "../rejected/typing_runs.js";
import type { Write } from "../rejected/writes.js";
import { droppedWrites } from "./dropped_defaults.js";
import { enclosedRemovals } from "./enclosed_removals.js";
import { withRedoneWrites } from "./redone_writes.js";
import type { Finished, Step } from "./steps.js";

export interface Report {
  error: SynclineError;
  paths: string[];
  writes: Write[];
}

export interface Contested {
  /** The edits that the hub lacked. */
  unsent: Queued[];
  /** The list elements that those remove, although the hub no longer had them. */
  elements: Units[];
}

const lostIn = (steps: Step[]): Write[] => steps.flatMap(({ lost }) => lost);

/** The edits that one rule denies are one report with those that depend on them, however they were sent. */
export function reportsOf(rebase: Finished): Report[] {
  const lost = lostPlaces(rebase);
  // Keys that were typed into a rejected paragraph have lost their place, and belong to its run.
  const unplaced = lost[0]?.error === rebase.origin.whyLost ? lost.splice(0, 1) : [];
  const rejected = withRedoneWrites(rejections(rebase), rebase);
  const last = rejected.at(-1);
  if (last?.error.rule && unplaced[0]?.error.reason === "depends_on_refused")
    last.writes = last.writes.concat(unplaced.pop()!.writes);
  return [...joinTypingRuns([...rejected, ...unplaced]), ...lost];
}

/** Adjacent edits that the same rule denies are one report. */
function rejections({ steps, outcomes, docs }: Finished): Report[] {
  const groups: { error: SynclineError; steps: Step[]; paths: Set<string> }[] = [];
  for (const step of steps) {
    const outcome = outcomes.get(step.item);
    if (outcome?.kind !== "rejected") continue;
    const { error, paths } = outcome;
    const last = groups.at(-1);
    const continues = last?.error.rule === error.rule && error.rule !== "";
    if (!continues) groups.push({ error, steps: [], paths: new Set() });
    groups.at(-1)!.steps.push(step);
    for (const path of paths) groups.at(-1)!.paths.add(path);
  }
  return groups.map(({ error, steps, paths }) => ({
    error,
    paths: [...paths],
    writes: steps.flatMap(({ item, lost }) => [...lost, ...enclosedRemovals(item, docs)]),
  }));
}

/** The writes that were not rejected, but have lost their place. Each cause gets one report. */
function lostPlaces(rebase: Finished): Report[] {
  const { docs, merges, origin, outcomes } = rebase;
  const moves = overtakenMoves(rebase);
  // An edit that an undo has cancelled in part may still have writes, such as a redo.
  const whole = { ...rebase, isUndone: () => false };
  const edits = standing(whole);
  const cancelledIn = (doc: Y.Doc): Effect => {
    const cancelled = rebase.undone.map((each) => each.cancelledIn(edits, doc));
    return {
      inserted: cancelled.flatMap(({ inserted }) => inserted),
      deleted: cancelled.flatMap(({ deleted }) => deleted),
    };
  };
  const inCopies = new Set(edits.filter((item) => moves.writesOnlyInCopies(item)));
  const aroundMoves = moves.isEmpty
    ? []
    : [
        moves.writesInSources(unsent(whole), docs.context.base, cancelledIn),
        moves.writesInCopies([...inCopies], cancelledIn(docs.before)),
      ];
  const steps = rebase.steps.filter(
    ({ item, lost }) =>
      lost.length > 0 &&
      outcomes.get(item)?.kind !== "rejected" &&
      !inCopies.has(item) &&
      !precedesRestore(item, rebase),
  );
  const unrestored = lostIn(steps.filter(({ item }) => item.restores));
  const unplaced = lostIn(steps.filter(({ item }) => !item.restores));
  const overtaken = origin.initial ? [] : rebase.losses.overtaken(edits, cancelledIn(docs.before));
  const units = deletionsFrom(overtakenUnits(overtaken));
  const placeless = unplaced.filter((write) => !isAmong(write, units));
  // A place that a compaction has dropped has a reason of its own.
  const isCompacted = origin.maps.has("") && placeless.length < unplaced.length;
  const whyUnrestored = new SynclineError(
    409,
    "depends_on_refused",
    "content was undone because the hub had lost it and cannot take it back",
  );
  const whyDropped = new SynclineError(
    409,
    "created_meanwhile",
    `writes were undone because another client has removed their place in ${docs.context.url}`,
  );
  const report = (error: SynclineError, writes: Write[]): Report => ({ error, paths: [], writes });
  return [
    report(origin.whyLost, isCompacted ? [...overtaken, ...placeless] : placeless),
    report(whyUnrestored, unrestored),
    report(whyDropped, droppedWrites(standing(rebase), docs.before, merges.dropped)),
    ...[isCompacted ? [] : overtaken, ...aroundMoves].map((writes) =>
      report(movedMeanwhile("writes were", docs.context.url), writes),
    ),
  ].filter(({ writes }) => writes.length > 0);
}

/** A restore undoes such an edit without a report, as if it had been acknowledged. */
function precedesRestore(item: Queued, { docs, clocks }: Finished): boolean {
  return docs.ids.crossesRestore && hasReached(item, clocks);
}

/** The edits of the old document that were not rejected, undone or taken by another tab. */
function standing(rebase: Finished): Queued[] {
  const { steps, outcomes, isUndone } = rebase;
  return steps
    .map(({ item }) => item)
    .filter(
      (item) =>
        !item.unapplied &&
        !isUndone(item) &&
        !precedesRestore(item, rebase) &&
        (outcomes.get(item)?.kind ?? "accepted") === "accepted",
    );
}

/** The standing edits that the hub lacked before this rebuild. */
function unsent(rebase: Finished): Queued[] {
  return standing(rebase).filter(
    (item) => rebase.outcomes.has(item) || !hasReached(item, rebase.clocks),
  );
}

function overtakenMoves({ docs, origin, steps, outcomes }: Finished): OvertakenMoves {
  const { views, queue } = docs.context;
  const items =
    origin.initial || views.before !== views.now
      ? []
      : steps.map(({ item }) => item).filter(({ unapplied }) => !unapplied);
  const isOutdated = (item: Queued): boolean => {
    const outcome = outcomes.get(item);
    return outcome?.kind === "rejected" && outcome.error.reason === "moved_meanwhile";
  };
  const isShown = (id: Y.ID): boolean => docs.targets.item(id)?.deleted === false;
  const sourceOf = (id: Y.ID): Y.ID => docs.ids.sourceOf(id);
  const isGone = (id: Y.ID): boolean => !Y.isDeleted(queue.written, sourceOf(id)) && !isShown(id);
  const outdated = new Set(items.filter(isOutdated));
  return new OvertakenMoves(docs.before, items, outdated, { isGone, isShown, sourceOf });
}

/** Finds the removals that the hub's `updates` make too. Another client may have moved those elements. */
export function contestedIn(rebase: Finished, updates: Uint8Array[]): Contested {
  const { before, ids } = rebase.docs;
  if (rebase.origin.initial || removedElements(standing(rebase), before).length === 0)
    return { unsent: [], elements: [] };
  const deleted = deleteSetOfAll(updates);
  const edits = unsent(rebase);
  const elements = removedElements(edits, before).flatMap(idsIn).map(unitAt);
  return {
    unsent: edits,
    elements: elements.filter((id) =>
      ids.find(id) ? Y.isDeleted(deleted, ids.find(id)!) : ids.isDropped(ids.sourceOf(id)),
    ),
  };
}
