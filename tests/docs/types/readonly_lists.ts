// A program that puts read-only values into variables that useValue has typed. This file is only compiled, and alone.
import * as react from "@syncline/client/react";
import * as svelte from "@syncline/client/svelte";
import * as vue from "@syncline/client/vue";

declare global {
  interface SynclineTypes {
    readonlyLists: true;
  }
}

declare const plan: { cards: { tags: string[] }[] };
declare const saved: react.Snapshot<typeof plan>;
declare const none: readonly string[];

export let shown = react.useValue(plan);
shown = saved;
export let selected = react.useValue(plan, ({ cards }) => cards[0].tags);
selected = none;
export let inVue = vue.useValue(plan.cards[0].tags).value;
inVue = none;
export let inSvelte = svelte.useValue(plan).current;
inSvelte = saved;

export function useSaved<T extends object>(view: T, earlier?: react.Snapshot<T>): react.Snapshot<T> {
  let value = react.useValue(view);
  if (earlier) value = earlier;
  return value;
}
