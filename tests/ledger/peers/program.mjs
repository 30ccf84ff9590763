// A writer that runs program.py on the data directory of a stopped peer. It makes one edit.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { dirname, join } from "node:path";
import process from "node:process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

const pathOf = (relative) => fileURLToPath(new URL(relative, import.meta.url));

function type({ value = "", next }) {
  const index = [...next].findIndex((letter, at) => letter !== value[at]);
  return { call: "text", index, letter: next[index] };
}

export class Program {
  idioms = {
    any: {},
    vote: { "Counter, save and die": ({ amount }) => ({ call: "Counter", amount }) },
    join: { "SharedSet, save and die": ({ name }) => ({ call: "SharedSet", name }) },
    "type in string": { "text, save and die": type },
    "create text": { "text, save and die": type },
  };
  link = true;
  #child;
  #closed;
  #lines;
  #log = "";
  #copy = null;

  constructor(peer, url) {
    this.name = peer.name;
    const env = { ...process.env, PYTHONPATH: join(dirname(process.argv[2]), "python/site") };
    this.#child = spawn(pathOf("../../../build/python/bin/python"), [pathOf("program.py"), peer.data, url], { env });
    this.#child.stderr.on("data", (text) => (this.#log += text));
    this.#closed = once(this.#child, "close");
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
  }

  /** Waits for the next copy that the program prints. */
  async receive() {
    const { value, done } = await this.#lines.next();
    if (done) throw new Error(`the program of ${this.name} has failed: ${await this.#closed.then(() => this.#log)}`);
    this.#copy = JSON.parse(value);
  }

  read() {
    return this.#copy;
  }

  write(idiom, edit) {
    this.#child.stdin.write(`${JSON.stringify({ ...idiom(edit), key: edit.path[0] })}\n`);
    return this.receive();
  }

  kill() {
    this.#child.kill("SIGKILL");
    return this.#closed;
  }
}
