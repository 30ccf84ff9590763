// The game-loop benchmark: a writer moves 200 entities through a durable hub, with an observer.
// Prints a Markdown table, and writes it to build/bench/game.md.
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { memoryOf, Server, serverKinds } from "./servers.js";

const OUTPUT = "build/bench";
const OBJECT = "yjs://local/world";
/** Frames between two waits for the hub and the observer: one second of play. */
const STEP = 60;
/** One minute of play. All players are compared here, and those that grow may stop after it. */
const FIRST_SAMPLE = 3600;

interface Contestant {
  name: string;
  player: string[];
  hub: string;
  frames: number;
}

class Player {
  private readonly child: ChildProcessWithoutNullStreams;
  private readonly lines: AsyncIterator<string>;
  private errors = "";

  constructor([program, ...args]: string[], role: string, port: number) {
    this.child = spawn(program, [...args, role, `ws://127.0.0.1:${port}`, OBJECT]);
    this.child.stderr.on("data", (text) => (this.errors += text));
    this.child.stdin.on("error", () => {});
    this.lines = createInterface({ input: this.child.stdout })[Symbol.asyncIterator]();
  }

  /** Returns the player's CPU time in microseconds, once it is at `frame`. */
  async reach(frame: number): Promise<number> {
    this.child.stdin.write(`${frame}\n`);
    const { value, done } = await this.lines.next();
    if (done) throw new Error(this.errors.trim().split("\n").at(-1));
    return Number(value);
  }

  memory(): number {
    return memoryOf(this.child.pid!, "VmRSS");
  }

  stop(): void {
    this.child.kill("SIGKILL");
  }
}

const megabytes = (bytes: number) => `${(bytes / 1e6).toFixed(1)} MB`;

async function download(port: number, part: string): Promise<number> {
  const response = await fetch(`http://127.0.0.1:${port}/api/v1/objects/${encodeURIComponent(OBJECT)}/${part}`);
  if (!response.ok) throw new Error(await response.text());
  return (await response.arrayBuffer()).byteLength;
}

/** Plays until the last frame or an error, and passes on a row of the table for each sample. */
async function play({ name, player, hub, frames }: Contestant, row: (cells: string[]) => void): Promise<void> {
  const folder = mkdtempSync(`${OUTPUT}/data-`);
  const server = await Server.start(serverKinds(hub)[0], folder);
  const writer = new Player(player, "writer", server.port);
  let observer: Player | undefined;
  let frame = 0;
  try {
    let [cpuBefore, frameBefore] = [await writer.reach(0), 0];
    observer = new Player(player, "observer", server.port);
    await observer.reach(0);
    while (frame < frames) {
      frame = Math.min(frames, frame + STEP);
      const cpu = await writer.reach(frame);
      await observer.reach(frame);
      if (![FIRST_SAMPLE, 4 * FIRST_SAMPLE, 6 * FIRST_SAMPLE, frames].includes(frame)) continue;
      const stored = readdirSync(folder).reduce((sum, file) => sum + statSync(`${folder}/${file}`).size, 0);
      const sizes = [writer.memory(), observer.memory(), server.memory("VmRSS"), stored].map(megabytes);
      const [state, json] = [await download(server.port, "update"), await download(server.port, "data")];
      const joiner = `${state < 1e6 ? `${(state / 1e3).toFixed(1)} KB` : megabytes(state)} (${(state / json).toFixed(1)}×)`;
      row([name, frame.toLocaleString("en"), ...sizes, joiner, `${((cpu - cpuBefore) / (frame - frameBefore) / 1000).toFixed(2)} ms`]);
      [cpuBefore, frameBefore] = [cpu, frame];
    }
  } catch (error) {
    if (name === "Syncline") throw error;
    console.error(`bench: ${name} stopped before frame ${frame}: ${(error as Error).message}`);
  } finally {
    writer.stop();
    observer?.stop();
    await server.stop("SIGKILL");
    rmSync(folder, { recursive: true, force: true });
  }
}

const { values } = parseArgs({ options: { frames: { type: "string", default: "216000" }, baseline: { type: "boolean" } } });
const frames = Number(values.frames);
if (!Number.isInteger(frames) || frames < 1) {
  console.error(`bench: invalid --frames "${values.frames}": expected a positive integer`);
  process.exit(2);
}
const built = (name: string) => ({ player: [`${OUTPUT}/game/${name}/player`], hub: `${OUTPUT}/game/${name}/prefix/bin/syncline` });
const yjs = [process.execPath, "--max-old-space-size=4096", fileURLToPath(new URL("game_yjs.js", import.meta.url))];
const contestants: Contestant[] = [
  ...(values.baseline ? [{ name: "baseline", ...built("baseline"), frames: Math.min(frames, FIRST_SAMPLE) }] : []),
  { name: "Syncline", ...built("syncline"), frames },
  { name: "Yjs", ...built("syncline"), player: yjs, frames },
];

let table = "";
function addRow(cells: string[]): void {
  const line = `| ${cells.join(" | ")} |`;
  console.log(line);
  writeFileSync(`${OUTPUT}/game.md`, (table += `${line}\n`));
}
addRow(["Player", "Frame", "Writer", "Observer", "Hub", "Data directory", "Joiner (× JSON)", "Writer's CPU per frame"]);
addRow(["---", ...Array<string>(7).fill("--:")]);
for (const contestant of contestants) await play(contestant, addRow);
