// The columns of the cost table: what is attached to Ann's copy.
import type { CreateOptions, DataObject } from "@syncline/client";
import { observe, unobserve } from "@syncline/client/object-observe";
import { useValue } from "@syncline/client/react";
import { reactiveView as svelteView } from "@syncline/client/svelte";
import { reactiveView as vueView } from "@syncline/client/vue";
import { createElement } from "react";
import type { ReactElement } from "react";
import { create } from "react-test-renderer";
import { toStore } from "svelte/store";
import { watchEffect } from "vue";
import { ANN, onClose } from "./clients.js";
import type { Board } from "./edits.js";
import { inTurns, until } from "./host.js";

type Detach = () => void;

export interface Column {
  /** `notified` is called at least for each change of the title. */
  attach?(object: DataObject<Board>, notified: () => void): Detach | Promise<Detach>;
  stores?: boolean;
  creation?: CreateOptions;
}

export async function mount(element: ReactElement): Promise<Detach> {
  const root = create(element, { unstable_isConcurrent: true });
  await until("the first render", () => root.toJSON() !== null);
  // Hooks subscribe in a later task.
  await inTurns(3, () => {});
  return () => root.unmount();
}

const heading = ({ title, tasks }: Board): string => `${title}: ${tasks.length}`;
const record = { type: "object", required: ["id"], properties: { title: { type: "string" }, done: { type: "boolean" } } };
const rules = [
  { effect: "allow", actions: ["read", "subscribe", "write", "administer"], who: "*" },
  { effect: "deny", actions: "write", who: ANN, path: "/tasks/*/approved" },
];

export const columns: Record<string, Column> = {
  nothing: {},
  changed: { attach: (object, notified) => object.on("changed", notified) },
  observer: {
    attach({ value }, notified) {
      observe(value, notified, { deep: true });
      return () => unobserve(value, notified);
    },
  },
  React: { attach: ({ value }, notified) => mount(createElement(() => (notified(), useValue(value, ({ title }) => title)))) },
  Vue: { attach: ({ value }, notified) => watchEffect(() => (heading(vueView(value)), notified())) },
  Svelte: { attach: ({ value }, notified) => toStore(() => heading(svelteView(value))).subscribe(notified) },
  storage: { stores: true },
  schema: { creation: { schema: { properties: { title: { type: "string" }, tasks: { items: record } } } } },
  "path rule": { creation: { access: { version: 2, rules } as CreateOptions["access"] } },
};

/** Attaches a column, and checks that it receives changes. */
export async function attach(column: Column, object: DataObject<Board>): Promise<void> {
  if (!column.attach) return;
  let isNotified: boolean;
  onClose(await column.attach(object, () => (isNotified = true)));
  isNotified = false;
  object.value.title += "!";
  await object.flush();
  await until("a notification", () => isNotified);
}
