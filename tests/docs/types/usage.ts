// Typed uses of @syncline/client that the guide mentions without a code block. This file is only compiled.
import { bindInput, liveText, replace, toShared, writeBack } from "@syncline/client";
import type { ConditionalEditResult, EditOp, Json, Syncer } from "@syncline/client";
import * as react from "@syncline/client/react";
import * as svelte from "@syncline/client/svelte";
import * as vue from "@syncline/client/vue";
import * as Y from "yjs";

interface Note {
  body: string;
  steps: Step[];
}

interface Draft {
  get body(): string;
  set body(value: string | Y.Text);
  summary: string | Y.Text;
}

const step: Step = { what: "paint" };
const initial: Note = { body: "", steps: [step] };

// Interfaces are valid content.
const note = (await syncer.open<Note>(url, { initial })).value;
await syncer.create(url, initial, { schema: step });
await syncer.edit(url, [{ op: "set", pointer: "/step", value: step }, { op: "delete", pointer: "/body" }]);
await syncer.sendEvent(url, "added", step);
await syncer.execute(url, "add", step);
object.handle("execute:first", () => step);
object.data.set("step", toShared(step));

// A string member takes a text.
await syncer.create<Note>(url, { body: new Y.Text(), steps: [{ what: new Y.Text() }] });
replace(note, "body", new Y.Text());
note.steps.push({ what: liveText() });
const draft = (await syncer.open<Draft>(url, { initial: { body: new Y.Text(), summary: new Y.Text() } })).value;
draft.body = draft.summary = new Y.Text();
(await syncer.subscribe(url)).value.body = new Y.Text();
// @ts-expect-error The content keeps its type.
note.body = 1;

const description = await syncer.describe(url);
export const described: [number, string, Json] = [description.content_bytes, description.owner, description];

export const bodies: (string | undefined)[] = [
  react.useValue(react.useObject<Note>(syncer, null).object?.value)?.body,
  vue.useObject<Note>(syncer, () => null, { initial }).value.value?.body,
  svelte.useObject<Note>(syncer, () => null, { initial }).value?.body,
];

export function editWithoutResult(client: Syncer): Promise<void> {
  return client.edit("board", [{ op: "delete", pointer: "/draft" }]);
}

// The result of a conditional edit can be tested and spread.
declare const ops: EditOp[];
const claimed = await syncer.edit(url, [{ op: "test", pointer: "/worker", value: null }]).catch(() => null);
const counted = await syncer.edit(url, ops);
export const results: (Json | undefined)[][] = [claimed ? claimed.results : [], counted && { ...counted }.results, { ...(await syncer.edit(url, ops)) }.results];
export const later: Promise<number> = syncer.edit(url, ops).then((done) => (done ? done.results.length : 0));
export const all: ConditionalEditResult[] = await Promise.all([syncer.edit(url, ops), syncer.edit(url, ops).finally(() => {})]);
export let last = syncer.edit(url, ops);
last = last.then(() => syncer.edit(url, ops));
// @ts-expect-error The result keeps its type.
counted.results = 1;

// It also passes for a Promise<void>.
export const ignored: (() => Promise<void>)[] = [
  () => last,
  () => syncer.edit(url, ops),
  async () => syncer.edit(url, [{ op: "increment", pointer: "/n" }]),
  async () => await syncer.edit(url, ops),
  () => syncer.edit(url, ops).catch(() => {}),
  () => syncer.edit(url, ops).finally(() => {}),
];

// A snapshot can be written back.
declare const plan: { title: string; cards: { tags: string[]; at: [number, number]; body: Y.XmlFragment; extra: Json }[] };
const cards = react.useValue(plan.cards);
plan.cards = cards;
plan.cards = cards.map((card) => ({ ...card, tags: card.tags.concat("new") }));
plan.cards.push(cards[0]);
writeBack(cards, [...cards, plan.cards[0]]);
// @ts-expect-error The members of a snapshot are read-only.
cards[0].tags = [];
// @ts-expect-error The copy has the snapshot's type.
writeBack(cards, [1]);

const optional = react.useValue(plan as typeof plan | undefined);
if (optional) plan.cards = optional.cards.filter(({ tags }) => tags.length > 0).concat(plan.cards[0]);
if (optional) writeBack(optional, { ...optional, cards: [...optional.cards, { ...optional.cards[0], tags: [] }] });
plan.cards = react.useValue(plan, (all) => all.cards);

// The type Snapshot takes read-only arrays, and any result of useValue.
export const noTags: react.Snapshot<string[]> = Object.freeze(["none"]);
export const useCopy = <T extends object>(view: T): react.Snapshot<T> => react.useValue(view);
react.useValue(plan, (all: react.Snapshot<typeof plan>) => all.title);
export let tags: react.Snapshot<string[]> = react.useValue(plan.cards[0].tags);
tags = noTags;

// A variable that useValue has typed as a record takes its Snapshot.
declare const saved: react.Snapshot<typeof plan>;
export let shown = react.useValue(plan);
shown = saved;
export let shownIfAny = react.useValue(plan as typeof plan | undefined);
shownIfAny = saved;
export let first = react.useValue(plan, (all) => all.cards[0]);
first = saved.cards[0];
export let filtered = react.useValue(plan.cards);
filtered = saved.cards.filter(({ tags }) => tags.length > 0);
// @ts-expect-error It keeps its type.
shown = saved.cards[0];

bindInput(document.createElement("textarea"), plan, "title");
bindInput(document.createElement("input"), (await syncer.subscribe(url)).value, "any");
// @ts-expect-error Only a string can be bound.
react.useInput(plan, "cards");

// An exported snapshot of a recursive type gets a declaration.
interface Outline {
  title: string;
  children: Outline[];
  mark: { kind: "tags"; tags: string[] } | { kind: "none" };
}
declare const outline: Outline;
export const outlineShown = react.useValue(outline);
export const outlineSaved = (outline as react.Snapshot<Outline>).children[0];
outline.mark = outlineShown.mark;
