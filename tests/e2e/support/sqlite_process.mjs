// A real SQLite in a process of its own, which a test can kill. Python's standard library has one.
import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import { createInterface } from "node:readline";

const SERVER = `
import json, sqlite3, sys
database = sqlite3.connect(sys.argv[1], isolation_level=None)
database.row_factory = sqlite3.Row
for line in sys.stdin:
    sql, parameters = json.loads(line, object_hook=lambda blob: bytes.fromhex(blob["hex"]))
    try:
        reply = {"rows": [dict(row) for row in database.execute(sql, parameters)]}
    except sqlite3.Error as error:
        reply = {"error": str(error)}
    print(json.dumps(reply, default=lambda blob: {"hex": blob.hex()}), flush=True)
`;

export class SqliteProcess {
  #child;
  #waiting = [];

  constructor(path) {
    this.#child = spawn("python3", ["-c", SERVER, path], { stdio: ["pipe", "pipe", "inherit"] });
    this.#child.stdin.on("error", () => {});
    this.exited = once(this.#child, "close");
    createInterface({ input: this.#child.stdout }).on("line", (line) => line.endsWith("}") && this.#waiting.shift()(line));
    const kill = () => this.#child.kill("SIGKILL");
    process.on("exit", kill);
    this.exited.then(() => process.off("exit", kill));
  }

  /** Blobs are `{ hex }`. It never settles if the process is killed. */
  async query(sql, parameters = []) {
    this.#child.stdin.write(`${JSON.stringify([sql, parameters])}\n`);
    const { rows, error } = JSON.parse(await new Promise((resolve) => this.#waiting.push(resolve)));
    if (error) throw new Error(error);
    return rows;
  }

  async #withBytes(sql, parameters, blobOf) {
    const rows = await this.query(sql, parameters.map((each) => (each instanceof Uint8Array ? { hex: Buffer.from(each).toString("hex") } : each)));
    return rows.map((row) => (row.value ? { ...row, value: blobOf(Uint8Array.from(Buffer.from(row.value.hex, "hex"))) } : row));
  }

  /** Each has the one call that the client makes, and returns blobs as its library does. */
  get libraries() {
    return {
      "expo-sqlite": { getAllAsync: (sql, parameters) => this.#withBytes(sql, parameters, (bytes) => bytes) },
      "op-sqlite": { execute: async (sql, parameters) => ({ rows: await this.#withBytes(sql, parameters, ({ buffer }) => buffer) }) },
    };
  }

  kill() {
    this.#child.kill("SIGKILL");
    return this.exited;
  }
}
