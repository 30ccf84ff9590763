// @ts-check
// Runs a job of the table in run.mjs, and saves what it prints.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { compile } from "./compile.mjs";

/**
 * @typedef {object} Program
 * @property {string} file A TypeScript, Python or shell program below bench/.
 * @property {string[]} [nodeFlags]
 * @property {(args: string[]) => string | null} [report] The name of the report, if that is not
 *   the job's. It is null if the program writes its own.
 */

/**
 * Builds what the program needs, and returns its command.
 * @param {Program} program
 */
function prepare({ file, nodeFlags = [] }) {
  const path = `bench/${file}`;
  if (file.endsWith(".ts")) {
    const userFlags = process.env.NODE_FLAGS?.match(/\S+/g) ?? [];
    return [process.execPath, ...nodeFlags, ...userFlags, compile(path)];
  }
  if (file.endsWith(".py")) {
    execFileSync("packaging/wheel.sh", ["build/release"], { stdio: "inherit" });
    const modules = "PYTHONPATH=build/release/python/site:bench/lib";
    return ["env", modules, "PYTHONDONTWRITEBYTECODE=1", "build/python/bin/python", path];
  }
  return [path];
}

/**
 * Copies the job's output to build/bench/NAME.md. If the job fails, this process exits with its
 * status, and an earlier report stays.
 * @param {string} name
 * @param {Program} program
 * @param {string[]} args
 */
export async function launch(name, program, args) {
  mkdirSync("build/bench", { recursive: true });
  const [command, ...rest] = prepare(program);
  const child = spawn(command, [...rest, ...args], { stdio: ["inherit", "pipe", "inherit"] });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text) => {
    output += text;
    process.stdout.write(text);
  });
  const [status, signal] = await once(child, "close");
  if (status !== 0) {
    console.error(`bench: the job ${name} failed with ${signal ?? `status ${status}`}`);
    process.exit(status ?? 1);
  }
  const report = program.report ? program.report(args) : name;
  if (report) writeFileSync(`build/bench/${report}.md`, output);
}
