// The cost of assigning a whole drawing in which one shape has moved, over that of comparing two equal drawings.
// Both alternate in one process. A cell is the median CPU time of its rounds. The hub runs in another process.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { withHub } from "../lib/hub_process.js";
import { cpuMilliseconds } from "../lib/measure.js";
import { median } from "../lib/median.mjs";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { buildCpp, jsonOf } from "../lib/process.js";

const { rounds, only } = parseOptions({ rounds: 7, only: "" });
const SIZES = [1000, 10_000];
const FRAMES = 20;
/** The first round warms the code up. */
const ALL_ROUNDS = rounds + 1;

/** Milliseconds for one comparison and for one assignment. */
type Round = [number, number];

/** It has the members of a whiteboard library's shape. Every fourth one is a line. */
const shape = (n: number) => ({
  id: `element-${n}`,
  type: n % 4 === 0 ? "line" : "ellipse",
  x: 2.5 * n,
  y: n % 700,
  width: 120,
  height: 60,
  angle: 0,
  stroke: "#1e1e1e",
  background: "transparent",
  strokeWidth: 2,
  opacity: 100,
  seed: 104_729 * n,
  version: 1,
  isDeleted: false,
  isLocked: false,
  link: null,
  frameId: null,
  groupIds: [`group-${n >> 2}`, `layer-${n >> 6}`],
  boundElements: [],
  roundness: { type: 2 },
  points: Array.from({ length: n % 4 === 0 ? 8 : 0 }, (_, at) => [12.5 * at, (at + n) % 17]),
});
type Shape = ReturnType<typeof shape>;

async function inJavaScript(url: string, text: string): Promise<Round[]> {
  const [shapes, one, other] = Array.from({ length: 3 }, () => JSON.parse(text) as Shape[]);
  const syncer = new Syncer({ url, identity: "hyperty://bench/js", WebSocket });
  const board = await syncer.create<{ shapes: Shape[] }>("comm://bench/js", { shapes });
  const compare = (): void => {
    for (let frame = 0; frame < FRAMES; ++frame)
      if (!isDeepStrictEqual(one, other)) throw new Error("the copies differ");
  };
  const assign = async (): Promise<void> => {
    for (let frame = 0; frame < FRAMES; ++frame) {
      ++shapes[shapes.length >> 1].x;
      board.value.shapes = shapes;
      await Promise.resolve(); // each frame is a turn
    }
    await board.flush();
  };
  const times: Round[] = [];
  while (times.length < ALL_ROUNDS)
    times.push([
      (await cpuMilliseconds(compare)) / FRAMES,
      (await cpuMilliseconds(assign)) / FRAMES,
    ]);
  if (!isDeepStrictEqual(board.toJSON(), { shapes })) throw new Error("the drawing was not stored");
  await syncer.delete(board.url);
  await syncer.close();
  return times;
}

/** Each returns the command that takes the arguments of drawing.cpp. */
const PROGRAMS: Record<string, () => string[]> = {
  "C++": () => [`${buildCpp("drawing")}/drawing`],
  Python() {
    execFileSync("packaging/wheel.sh", ["build/release"], { stdio: ["ignore", 2, 2] });
    const site = "PYTHONPATH=build/release/python/site";
    return ["env", site, "build/python/bin/python", "bench/drawing/drawing.py"];
  },
};

const languages = ["JavaScript", ...Object.keys(PROGRAMS)].filter((name) => name.includes(only));
const commands = languages.map((language) => PROGRAMS[language]?.());
console.log(
  "| Language | Comparing 1,000 shapes | Assigning them | Cost | Assigning 10,000 | Cost | The same for comparing |",
);
console.log("|---|--:|--:|--:|--:|--:|--:|");
await withHub([SYNCLINE], async ({ url, directory }) => {
  for (const [n, language] of languages.entries()) {
    const medians = [];
    for (const length of SIZES) {
      const [text, file] = [
        JSON.stringify(Array.from({ length }, (_, at) => shape(at))),
        `${directory}/shapes.json`,
      ];
      writeFileSync(file, text);
      const command = commands[n];
      const times = await (command
        ? jsonOf<Round[]>([...command, url, file, ALL_ROUNDS, FRAMES])
        : inJavaScript(url, text));
      medians.push([0, 1].map((job) => median(times.slice(1).map((round) => round[job]))));
    }
    const [[comparing, small], [comparingLarge, large]] = medians;
    const cells = [
      `${comparing.toFixed(2)} ms`,
      `${small.toFixed(2)} ms`,
      `${(small / comparing).toFixed(1)}×`,
      `${large.toFixed(1)} ms`,
      `${(large / small).toFixed(1)}×`,
      `${(comparingLarge / comparing).toFixed(1)}×`,
    ];
    console.log(`| ${language} | ${cells.join(" | ")} |`);
  }
});
console.log(`\nMedian CPU time of ${rounds} rounds of ${FRAMES} frames.`);
