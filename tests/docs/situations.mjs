// The situations in which the recipes of the rejected-edits and new-version guides must hold.
import { readFileSync } from "node:fs";
import { indexedDbStorage } from "@syncline/client";
import "fake-indexeddb/auto";
import { offlineSyncer } from "../e2e/support/js_support.mjs";
import { unique } from "../e2e/support/support.mjs";
import { readSteps } from "./steps.mjs";

const AsyncFunction = (async () => {}).constructor;

/**
 * `user` makes the offline edits. With `reloads`, the page ends after them. `tab` is a second tab on the same storage:
 * it is "offline" until the page is online again, or "online" from the time that the page has saved its edits.
 */
export const SITUATIONS = {
  offline: { user: "ann" },
  "after a reload": { user: "ann", reloads: true },
  "with a second tab that is offline": { user: "ann", reloads: true, tab: "offline" },
  "with a second tab that reconnects first": { user: "ann", tab: "online" },
  "with a second user": { user: "bob", reloads: true },
};

/** Returns the code blocks of one language under a heading of a guide. */
export function blocksOf(guide, heading, language) {
  const steps = readSteps(readFileSync(`docs/guides/${guide}.md`, "utf8"));
  return steps.filter((step) => step.heading === heading && step.language === language).map(({ code }) => code);
}

/** Runs a JavaScript block with `variables` in place of its imports. */
export const runBlock = (code, variables) =>
  new AsyncFunction(...Object.keys(variables), code.replace(/^import .*$/gm, ""))(...Object.values(variables));

/** Returns a function that starts a tab of a new browser, without a network. The tabs end with the test `t`. */
export function newBrowser(t, hub) {
  const database = unique();
  return (user, options) => {
    const tab = offlineSyncer(hub, user, indexedDbStorage(database), options);
    t.after(() => tab.close());
    return tab;
  };
}
