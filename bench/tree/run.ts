// Runs one script of random insertions and moves on a Tree in C++ and JavaScript, and on Loro's tree.
//
// "Yjs" is the floor for JavaScript: the same writes to bare Y.Maps, without a hierarchy or a view.
// "create" and "move" are one transaction each, up to and including its encoded update. "apply" gives both
// updates to a second copy, and reads its top level. Syncline's copies get them from a hub, whose CPU does
// not count; JavaScript's gets them as one state. Loro decodes the nodes' values only when they are read.
// "read" makes further moves, each an edit of its own, and reads the new parent's children.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { OrderedList, Syncer, Tree } from "@syncline/client";
import type { OrderedEntries } from "@syncline/client";
import { LoroDoc } from "loro-crdt";
import type { TreeID } from "loro-crdt";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { withFolder, withHub } from "../lib/hub_process.js";
import { cpuMilliseconds } from "../lib/measure.js";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { buildCpp, jsonOf } from "../lib/process.js";

const NODES = 10_000;
const FURTHER_MOVES = 5_000;
/** After a garbage collection, so that its sweeping and finalizers do not count for the next job. */
const SETTLE_MS = 200;

/** Nodes are numbered in the order of their insertion. */
type Parent = number | null;
type Move = [node: number, parent: Parent, index: number];
interface Script {
  inserts: [parent: Parent, index: number][];
  moves: Move[];
  further: Move[];
}
type Figures = Record<"create" | "move" | "apply" | "read", number>;

function scriptOf(nodes: number): Script {
  let state = 1;
  const below = (end: number): number => (state = (state * 48271) % 2147483647) % end;
  const parents: Parent[] = [];
  const sizes = new Map<Parent, number>();
  const place = (node: number, parent: Parent): [Parent, number] => {
    parents[node] = parent;
    sizes.set(parent, (sizes.get(parent) ?? 0) + 1);
    return [parent, below(sizes.get(parent)!)];
  };
  const move = (): Move => {
    for (;;) {
      const [node, parent] = [1 + below(nodes - 1), below(nodes)];
      let above: Parent = parent;
      while (above !== null && above !== node) above = parents[above];
      if (above === node) continue;
      sizes.set(parents[node], sizes.get(parents[node])! - 1);
      return [node, ...place(node, parent)];
    }
  };
  const inserts = Array.from({ length: nodes }, (_, node) => place(node, node === 0 ? null : below(node)));
  return { inserts, moves: Array.from({ length: NODES }, move), further: Array.from({ length: FURTHER_MOVES }, move) };
}

async function cpuMs(body: () => unknown): Promise<number> {
  globalThis.gc?.();
  await sleep(SETTLE_MS);
  return cpuMilliseconds(body);
}

async function runLoro({ inserts, moves, further }: Script): Promise<Figures> {
  const [doc, copy] = [new LoroDoc(), new LoroDoc()];
  const tree = doc.getTree("nodes");
  const ids: TreeID[] = [];
  const idOf = (parent: Parent): TreeID | undefined => (parent === null ? undefined : ids[parent]);
  const updates: Uint8Array[] = [];
  doc.subscribeLocalUpdates((update) => void updates.push(update));
  const create = await cpuMs(() => {
    for (const [parent, index] of inserts) {
      const node = tree.createNode(idOf(parent), index);
      node.data.set("name", "node");
      ids.push(node.id);
    }
    doc.commit();
  });
  const move = await cpuMs(() => {
    for (const [node, parent, index] of moves) tree.move(ids[node], idOf(parent), index);
    doc.commit();
  });
  const apply = await cpuMs(() => {
    for (const update of updates) copy.import(update);
    if (copy.getTree("nodes").roots().length === 0) throw new Error("Loro's reader has no nodes");
  });
  const read = await cpuMs(() => {
    for (const [node, parent, index] of further) {
      tree.move(ids[node], idOf(parent), index);
      doc.commit();
      tree.getNodeByID(idOf(parent)!)!.children();
    }
  });
  return { create, move, apply, read };
}

async function runYjs({ inserts, moves }: Script): Promise<Figures> {
  const [doc, copy] = [new Y.Doc(), new Y.Doc()];
  const nodes = doc.getMap<Y.Map<unknown>>("nodes");
  const ids = inserts.map((_, node) => `0123456789abcdef${node.toString(36)}`);
  const positionOf = (parent: Parent, index: number): string => `${parent === null ? "" : `${ids[parent]}/`}Vsalt${index}`;
  const entryOf = (position: string): Y.Map<unknown> => new Y.Map([["position", position], ["value", new Y.Map([["name", "node"]])]]);
  // Yjs encodes an update only for a listener.
  doc.on("update", () => {});
  const create = await cpuMs(() => doc.transact(() => inserts.forEach(([parent, index], node) => nodes.set(ids[node], entryOf(positionOf(parent, index))))));
  const move = await cpuMs(() => doc.transact(() => moves.forEach(([node, parent, index]) => nodes.get(ids[node])!.set("position", positionOf(parent, index)))));
  const state = Y.encodeStateAsUpdate(doc);
  return { create, move, apply: await cpuMs(() => Y.applyUpdate(copy, state)), read: NaN };
}

async function runJavaScript(hub: string, name: string, { inserts, moves, further }: Script): Promise<Figures> {
  const [writer, reader] = ["writer", "reader"].map((who) => new Syncer({ url: hub, identity: `hyperty://bench/${who}`, WebSocket }));
  type Scene = { nodes: OrderedEntries<{ name: string }> };
  const scene = await writer.create<Scene>(name, { nodes: {} });
  const tree = new Tree(scene.value.nodes);
  const ids: string[] = [];
  const idOf = (parent: Parent): string | null => (parent === null ? null : ids[parent]);
  const create = await cpuMs(() => scene.transact(() => inserts.forEach(([parent, index]) => ids.push(tree.insert(idOf(parent), index, { name: "node" })))));
  const move = await cpuMs(() => scene.transact(() => moves.forEach(([node, parent, index]) => tree.move(ids[node], idOf(parent), index))));
  await scene.flush();
  const apply = await cpuMs(async () => {
    const copy = new Tree((await reader.subscribe<Scene>(name)).value.nodes);
    if (copy.children().length === 0 || copy.size !== ids.length) throw new Error("the reader's tree differs");
  });
  await reader.close();
  const read = await cpuMs(() => {
    for (const [node, parent, index] of further) {
      tree.move(ids[node], idOf(parent), index);
      tree.children(idOf(parent));
    }
  });
  await scene.flush();
  await writer.close();
  return { create, move, apply, read };
}

/** Returns the CPU time for filling an OrderedList, and that for a map with the same entries. */
async function fill(hub: string, name: string): Promise<[number, number]> {
  const syncer = new Syncer({ url: hub, identity: "hyperty://bench/writer", WebSocket });
  const board = await syncer.create<Record<"list" | "map", OrderedEntries<{ name: string }>>>(name, { list: {}, map: {} });
  const [list, { map }] = [new OrderedList(board.value.list), board.value];
  const repeated = (add: (n: number) => unknown): Promise<number> =>
    cpuMs(() =>
      board.transact(() => {
        for (let n = 0; n < NODES; ++n) add(n);
      }),
    );
  const times: [number, number] = [await repeated(() => list.push({ name: "node" })), await repeated((n) => (map[`id${n}`] = { position: `V${n}`, value: { name: "node" } }))];
  await board.flush();
  await syncer.close();
  return times;
}

const given = parseOptions({ rounds: 5 });
const program = `${buildCpp("tree")}/tree`;

async function compare(hub: string, folder: string): Promise<void> {
  const scripts = [scriptOf(NODES), scriptOf(10 * NODES)];
  scripts.forEach((script, size) => writeFileSync(join(folder, `${size}.json`), JSON.stringify(script)));
  const sides: Record<string, (name: string, size: number) => Promise<Figures>> = {
    Loro: (_, size) => runLoro(scripts[size]),
    "C++": (name, size) => jsonOf<Figures>([program, hub, name, join(folder, `${size}.json`)]),
    Yjs: (_, size) => runYjs(scripts[size]),
    JavaScript: (name, size) => runJavaScript(hub, name, scripts[size]),
  };
  const runs = new Map(Object.keys(sides).map((side): [string, Figures[][]] => [side, [[], []]]));
  const fills: [number, number][] = [];
  let objects = 0;
  // Round 0 warms every side.
  for (let round = 0; round <= given.rounds; ++round) {
    for (const [side, run] of Object.entries(sides)) {
      const figures = await run(`tree-${++objects}`, 0);
      if (round > 0) runs.get(side)![0].push(figures);
    }
    fills.push(await fill(hub, `tree-${++objects}`));
  }
  // The large trees come last, since the heap that they leave slows every side in this process.
  for (let round = 0; round < given.rounds; ++round) {
    for (const side of ["C++", "JavaScript"]) runs.get(side)![1].push(await sides[side](`tree-${++objects}`, 1));
  }
  const of = (side: string, job: keyof Figures, size = 0): number => median(runs.get(side)![size].map((figures) => figures[job]));
  const cell = (time: number, factor: number): string => (Number.isNaN(time) ? "" : `${time.toFixed(0)} (${factor.toFixed(2)})`);
  const withRatio = (time: number, loro: number): string => cell(time, loro / time);
  const withCost = (time: number, base: number): string => cell(time, time / base);
  console.log("| Job, CPU ms (Loro ÷ this) | Loro | C++ | JavaScript | Yjs |\n|---|--:|--:|--:|--:|");
  const jobs = { create: "create 10,000 nodes", move: "10,000 moves", apply: "apply both remotely", read: "5,000 moves with a read" } as const;
  for (const [job, title] of Object.entries(jobs) as [keyof Figures, string][]) {
    console.log(`| ${title} | ${of("Loro", job).toFixed(0)} | ${["C++", "JavaScript", "Yjs"].map((side) => withRatio(of(side, job), of("Loro", job))).join(" | ")} |`);
  }
  console.log(`| the same among 100,000 nodes (to 10,000) | | ${["C++", "JavaScript"].map((side) => withCost(of(side, "read", 1), of(side, "read"))).join(" | ")} | |`);
  const [list, map] = [0, 1].map((at) => median(fills.slice(1).map((times) => times[at])));
  console.log(`| fill an OrderedList (to a map) | | | ${withCost(list, map)} | |\n\nMedians of ${given.rounds} alternating rounds.`);
}

await withHub([SYNCLINE], ({ url }) => withFolder((folder) => compare(url, folder)));
