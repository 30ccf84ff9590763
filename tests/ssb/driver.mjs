// Runs driver.cpp, whose path is the script's first argument.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { createInterface } from "node:readline";
import { NETWORK, temporaryDirectory } from "./stock.mjs";

/** `wrapper` is a command that runs the driver. The driver ends when this process does. */
export async function startDriver({ directory = temporaryDirectory(), network = NETWORK, wrapper = [] } = {}) {
  const [program, ...args] = [...wrapper, process.argv[2], directory, network];
  const child = spawn(program, args);
  const closed = once(child, "close");
  const pending = new Map();
  const answer = (number) => new Promise((resolve, reject) => pending.set(number, { resolve, reject }));
  const driver = {
    directory,
    pid: child.pid,
    log: "",
    run(name, argument) {
      const number = pending.size;
      child.stdin.write(`${JSON.stringify([number, name, argument])}\n`);
      return answer(number);
    },
    async stop() {
      child.stdin.end();
      assert.deepEqual(await closed, [0, null], driver.log);
    },
  };
  child.stderr.on("data", (text) => (driver.log += text));
  createInterface({ input: child.stdout }).on("line", (line) => {
    const [number, error, result] = JSON.parse(line);
    if (error) pending.get(number).reject(new Error(error));
    else pending.get(number).resolve(result);
  });
  closed.then(() => pending.forEach(({ reject }) => reject(new Error(`the driver ended:\n${driver.log}`))));
  driver.id = await answer(0);
  return driver;
}
