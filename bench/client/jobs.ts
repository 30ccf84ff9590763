// Jobs that a page would feel. Each is compared with plain Yjs, or with a simpler case in Syncline.
import { editorDocument, Tree } from "@syncline/client";
import * as hooks from "@syncline/client/react";
import { createElement, memo } from "react";
import type { ReactNode } from "react";
import * as Y from "yjs";
import { Author, onClose, openSyncline, openYjs } from "./clients.js";
import type { SynclineClient } from "./clients.js";
import { attach, columns, mount } from "./columns.js";
import { task, unique } from "./edits.js";
import type { Board, Sizes } from "./edits.js";
import { expect, host, inTurns, measure } from "./host.js";
import type { Cost, Options } from "./host.js";
import { rollingBack } from "./rollback.js";
import { local, reconnecting } from "./rows.js";
import type { Row } from "./rows.js";
import { storedJobs } from "./stored.js";

type Side = () => Promise<Cost>;

export interface Job {
  title: string;
  /** What the second side is. */
  against: string;
  /** The largest accepted ratio of the first side to the second. */
  target?: number;
  sides(): Promise<Side[]>;
}

const shown = (count: number): string => count.toLocaleString("en");

async function each<T>(all: T[], side: (one: T) => Promise<Side>): Promise<Side[]> {
  const sides = [];
  for (const one of all) sides.push(await side(one));
  return sides;
}

function besideYjs(hub: string, sizes: Sizes, row: Row, { stores = false } = {}): Pick<Job, "against" | "sides"> {
  const side = async (open: typeof openYjs): Promise<Side> => {
    const bob = await Author.create(hub, sizes);
    const ann = await open(bob, stores ? bob.name : undefined);
    return () => row(ann, bob);
  };
  return { against: "Yjs", sides: () => each([openSyncline, openYjs], side) };
}

function under(column: string, hub: string, sizes: Sizes, work: (board: Board) => unknown): Pick<Job, "against" | "sides"> {
  const side = async (name: string): Promise<Side> => {
    const bob = await Author.create(hub, sizes);
    const ann = await openSyncline(bob);
    await attach(columns[name], ann.object);
    return () => bob.measure(ann, async () => work(ann.object.value));
  };
  return { against: "without it", sides: () => each([column, "nothing"], side) };
}

function opening(bob: Author, open: typeof openYjs = openSyncline, database?: string): Side {
  return async () => {
    let close!: () => Promise<void>;
    const cost = await measure(async () => ({ close } = await open(bob, database)));
    await close();
    return cost;
  };
}

/** With `awaitsEach`, no two edits share a write, as when a user makes them. */
function offline(count: number, { awaitsEach }: { awaitsEach: boolean }): Row {
  return async (ann, bob) => {
    await ann.leave();
    const cost = await bob.measure(ann, () => inTurns(count, () => (ann.edits.field(), awaitsEach && ann.settle())));
    await ann.comeBack();
    await bob.meet(ann);
    // y-indexeddb may rewrite its state a second later. That counts for neither side.
    await new Promise((resolve) => setTimeout(resolve, 1100));
    await ann.settle();
    return cost;
  };
}

async function ownAndOthers(hub: string, count: number): Promise<Side[]> {
  const bob = await Author.create(hub, { byId: count });
  const ann = await openSyncline(bob);
  const add = (): unknown => (ann.object.value.byId[`new${unique()}`] = task(0));
  const edit = (_: unknown, index: number): unknown => (bob.object.data.get("byId") as Y.Map<Y.Map<unknown>>).get(`r${index}`)!.set("title", `Edit ${unique()}`);
  const cost = (own: number, others: number): Promise<Cost> => reconnecting(own, others, add, edit)(ann, bob);
  return [() => cost(count, count), async () => ({ time: (await cost(count, 0)).time + (await cost(0, count)).time })];
}

async function openWithSchema(hub: string, sizes: Sizes): Promise<[SynclineClient, Author]> {
  const bob = await Author.create(hub, sizes, columns.schema.creation);
  const ann = await openSyncline(bob);
  ann.object.on("rejected", () => {});
  return [ann, bob];
}

async function importing(hub: string, rejected: number): Promise<Cost> {
  const [ann, bob] = await openWithSchema(hub, {});
  const { tasks } = ann.object.value;
  const cost = await bob.measure(ann, async () => {
    for (let n = 0; n < 600; ++n) tasks.push(n % 10 === 0 && n / 10 < rejected ? { ...task(n), title: null as never } : task(n));
  });
  expect("imported rows", tasks.length, 600 - rejected);
  return cost;
}

async function rejection(hub: string, tasks: number): Promise<Side[]> {
  const [ann, bob] = await openWithSchema(hub, { tasks });
  const rejected = async (): Promise<Cost> => {
    const cost = await bob.measure(ann, async () => (ann.object.value.title = null as never));
    expect("the title", ann.object.value.title, "Plan");
    return cost;
  };
  return [rejected, opening(bob)];
}

/** Offline, Ann clears a title between two valid edits. She has a `changed` listener and an undo history. */
async function rejectionInUse(hub: string, sizes: Sizes, holderIn: (board: Board) => { title: string }): Promise<Side[]> {
  const [ann, bob] = await openWithSchema(hub, sizes);
  await attach(columns.changed, ann.object);
  const [holder, [first]] = [holderIn(ann.object.value), ann.object.value.tasks];
  const { title } = holder;
  const edits = [() => ann.edits.undoablePush(), () => (holder.title = null as never), () => (first.done = !first.done)];
  const rejected = async (): Promise<Cost> => {
    await ann.leave();
    await inTurns(edits.length, (index) => edits[index]());
    const cost = await bob.measure(ann, () => ann.comeBack());
    expect("the title", holder.title, title);
    return cost;
  };
  return [rejected, opening(bob)];
}

/** A schema rejects Ann's edits one by one: fields, pushes and removals. Bob then drops it, and she resumes each. */
async function resuming(hub: string, records: number, count: number): Promise<Side[]> {
  const [ann, bob] = await openWithSchema(hub, { tasks: records });
  const { tasks } = ann.object.value;
  let title = "The longest of all titles";
  const place = (index: number): number => ((index * 101) % count) * Math.floor((records - count) / count);
  const edits = [(at: number) => (tasks[at].title = title), () => tasks.push({ ...task(unique()), title }), (at: number) => tasks.splice(at, 1)];
  const resumed = async (): Promise<Cost> => {
    await bob.syncer.setSchema(bob.name, { properties: { tasks: { minItems: records, items: { properties: { title: { maxLength: title.length } } } } } });
    title += "!";
    await ann.leave();
    await inTurns(count, (index) => edits[index % edits.length](place(index)));
    await ann.comeBack();
    await ann.settle();
    const { rejected } = ann.object;
    expect("the rejected edits", rejected.length, count);
    await bob.syncer.setSchema(bob.name, {});
    const cost = await bob.measure(ann, () => inTurns(count, (index) => ann.syncer.resume(rejected[index])));
    expect("the remaining rejected edits", ann.object.rejected.length, 0);
    return cost;
  };
  return [resumed, opening(bob)];
}

async function concurrentCreation(hub: string, tasks: number): Promise<Side[]> {
  const bob = await Author.create(hub, { tasks });
  const ann = await openSyncline(bob);
  const [hers, his] = [ann, bob].map(({ object }) => object.value as unknown as Record<string, string[]>);
  const merged = async (): Promise<Cost> => {
    const key = `tags${unique()}`;
    await ann.leave();
    (hers[key] ??= []).push("Ann's");
    await bob.write(1, () => (his[key] ??= []).push("Bob's"));
    const cost = await bob.measure(ann, () => ann.comeBack());
    expect("the tags", hers[key].length, 2);
    return cost;
  };
  return [merged, opening(bob)];
}

/** An outline shows the top level and the children of one node. */
async function renaming(hub: string, size: number): Promise<Side> {
  const bob = await Author.create(hub, { nodes: size });
  const ann = await openSyncline(bob);
  const { nodes } = ann.object.value;
  const tree = new Tree(nodes);
  const rendered = new Map<string, string>();
  const Children = ({ parent }: { parent: string | null }): ReactNode => hooks.useChildren(tree, parent).map((id) => createElement(Node, { id, key: id }));
  const Node = memo(({ id }: { id: string }): ReactNode => {
    const { name } = hooks.useNodeValue(tree, id)!;
    rendered.set(id, name);
    return createElement("li", null, name, id === "n0" && createElement(Children, { parent: id }));
  });
  onClose(await mount(createElement(Children, { parent: null })));
  return async () => {
    const cost = await bob.measure(ann, () => inTurns(100, () => (tree.at("n12").name = `Name ${unique()}`)));
    await host.nextTurn();
    expect("the rendered name", rendered.get("n12"), tree.at("n12").name);
    return cost;
  };
}

/** Ann types in the middle of a page as Tiptap stores it, with paragraphs of 100 characters. */
async function typingInPage(hub: string, bytes: number, docOf: (ann: SynclineClient) => Y.Doc): Promise<Side> {
  const bob = await Author.create(hub, {});
  const paragraphs = Array.from({ length: bytes / 100 }, () => new Y.XmlElement("paragraph"));
  for (const paragraph of paragraphs) paragraph.insert(0, [new Y.XmlText("word ".repeat(20))]);
  await bob.write(1, () => bob.object.doc.getXmlFragment("default").insert(0, paragraphs));
  const ann = await openSyncline(bob);
  const textIn = (doc: Y.Doc): Y.XmlText => (doc.getXmlFragment("default").get(paragraphs.length / 2) as Y.XmlElement).get(0) as Y.XmlText;
  const text = textIn(docOf(ann));
  return async () => {
    const cost = await bob.measure(ann, () => inTurns(1000, () => text.insert(text.length - 50, "x")));
    expect("Bob's characters", textIn(bob.object.doc).length, text.length);
    return cost;
  };
}

export function jobsFor({ hub, records }: Options): Record<string, Job> {
  const [half, bulk, backlog] = [records / 2, records / 5, records / 20];
  const toggle = (all: Board["tasks"]): void => all.forEach((one) => (one.done = !one.done));
  const pushAll = ({ tasks }: Board): void => {
    for (let n = 0; n < backlog; ++n) tasks.push(task(unique()));
  };
  const openings = (stores: boolean) => async (): Promise<Side[]> => {
    const bob = await Author.create(hub, { tasks: records });
    return [openSyncline, openYjs].map((open) => opening(bob, open, stores ? `copy${unique()}` : undefined));
  };
  const inEditor = (bytes: number): Promise<Side> => typingInPage(hub, bytes, ({ object }) => editorDocument(object).doc);
  return {
    open: { title: `open ${shown(records)} records`, against: "Yjs", sides: openings(false) },
    stored: { title: "open them from IndexedDB", against: "Yjs", sides: openings(true) },
    field: { title: "edit 2,000 fields", ...besideYjs(hub, { tasks: records }, local(2000, (edits) => edits.field())) },
    offline: { title: "the same offline, with IndexedDB", target: 3, ...besideYjs(hub, { tasks: records }, offline(2000, { awaitsEach: false }), { stores: true }) },
    saved: { title: "200 offline, awaiting each write", target: 3, ...besideYjs(hub, { tasks: records }, offline(200, { awaitsEach: true }), { stores: true }) },
    "catch-up": { title: `catch up on ${shown(backlog)} appends`, target: 3, ...besideYjs(hub, { tasks: records }, reconnecting(0, backlog, (edits) => edits.push())) },
    keystroke: { title: "type 1,000 characters", target: 3, ...besideYjs(hub, { notes: records }, local(1000, (edits) => edits.keystroke())) },
    editor: { title: "type 1,000 characters through `editorDocument`", against: "`object.doc`", target: 1.5, sides: async () => [await inEditor(10_000), await typingInPage(hub, 10_000, ({ object }) => object.doc)] },
    "editor-large": { title: "the same in a page of 1 MB", against: "10 kB", target: 1.5, sides: () => each([1_000_000, 10_000], inEditor) },
    undo: { title: "push and undo 200 records", target: 3, ...besideYjs(hub, { tasks: records }, local(400, (edits, index) => (index % 2 ? edits.undo() : edits.undoablePush()))) },
    hook: { title: `edit ${shown(bulk)} records under \`useValue\``, target: 1.5, ...under("React", hub, { tasks: bulk }, ({ tasks }) => toggle(tasks)) },
    observer: { title: `edit ${shown(bulk)} under a deep observer`, target: 2, ...under("observer", hub, { byId: bulk }, ({ byId }) => toggle(Object.values(byId))) },
    changed: { title: `push ${shown(backlog)} under \`changed\``, target: 2, ...under("changed", hub, { tasks: records }, pushAll) },
    reconnect: { title: `reconnect with ${shown(backlog)} own and other edits`, against: "each apart", target: 2, sides: () => ownAndOthers(hub, backlog) },
    import: { title: "import 600 rows, 60 rejected", against: "valid rows", target: 3, sides: async () => [60, 0].map((rejected) => () => importing(hub, rejected)) },
    rejection: { title: `one rejection among ${shown(half)} records`, against: "opening", target: 1, sides: () => rejection(hub, half) },
    creation: { title: "a concurrent creation there", against: "opening", target: 1, sides: () => concurrentCreation(hub, half) },
    "in-use": { title: "a rejection in a record, with a queue, `changed` and undo", against: "opening", target: 1, sides: () => rejectionInUse(hub, { tasks: half }, ({ tasks }) => tasks[half / 2]) },
    nested: { title: "the same beside nested records", against: "opening", target: 1, sides: () => rejectionInUse(hub, { nestedTasks: half }, (board) => board) },
    resume: { title: `resume 250 rejected edits among ${shown(records)} records`, against: "opening", target: 20, sides: () => resuming(hub, records, 250) },
    tree: { title: `100 renames among ${shown(records)} tree nodes in React`, against: `${shown(records / 10)} nodes`, target: 2, sides: () => each([records, records / 10], (size) => renaming(hub, size)) },
    ...storedJobs(hub),
    "rollback-thrown": { title: `roll back one write among ${shown(records)} records`, against: "opening", sides: async () => [await rollingBack(hub, records), opening(await Author.create(hub, { tasks: records }))] },
  };
}
