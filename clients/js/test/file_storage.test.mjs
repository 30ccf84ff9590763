// The file behind fileStorage(), and what a syncer does when its storage fails.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import process from "node:process";
import test from "node:test";
import { Worker } from "node:worker_threads";
import { fileStorage } from "../dist/file-storage.js";
import { ALICE, BOARD, scenario } from "./scenario.mjs";

const directory = mkdtempSync(join(tmpdir(), "syncline-storage-"));
process.on("exit", () => rmSync(directory, { recursive: true }));
let files = 0;
const newPath = () => join(directory, `${++files}.db`);
const put = (key, size = 3) => ({ url: BOARD, key, value: new Uint8Array(size).fill(7) });
const keysOf = async (storage) => [...(await storage.read(BOARD)).keys()];

test("a file that is cut at any byte of its last write has all of that write or none", async () => {
  const path = newPath();
  const storage = fileStorage(path);
  await storage.write([put("a")]);
  const { size } = statSync(path);
  await storage.write([put("b"), { url: BOARD, key: "a", value: null }]);
  await storage.close();
  const whole = readFileSync(path);
  for (let length = size; length < whole.length; ++length) {
    writeFileSync(path, whole.subarray(0, length));
    assert.deepEqual(await keysOf(storage), ["a"]);
    await storage.close();
  }
  await storage.write([put("c", 1)]);
  await storage.close();
  assert.deepEqual(await keysOf(storage), ["a", "c"]);
  await storage.close();
});

test("a damaged or foreign file is reported and left as it is", async () => {
  const path = newPath();
  const storage = fileStorage(path);
  await storage.write([put("a")]);
  await storage.write([put("b")]);
  await storage.close();
  const whole = readFileSync(path);
  for (const [at, message] of [
    [0, /not a storage file/],
    [15, /damaged at byte 14/],
    [30, /damaged at byte 14/],
  ]) {
    const damaged = whole.map((byte, index) => (index === at ? byte ^ 1 : byte));
    writeFileSync(path, damaged);
    await assert.rejects(storage.write([put("c")]), { code: 500, message });
    assert.deepEqual(readFileSync(path), damaged);
  }
});

test("overwritten records do not make the file grow for ever", async () => {
  const path = newPath();
  const storage = fileStorage(path);
  await storage.write([put("kept")]);
  for (let i = 0; i < 20; ++i) await storage.write([put("large", 100_000)]);
  await storage.close();
  assert.ok(statSync(path).size < 700_000);
  assert.deepEqual(await keysOf(storage), ["kept", "large"]);
  await storage.close();
});

test("a file is locked while the process that opened it runs", async () => {
  const path = newPath();
  writeFileSync(`${path}.lock`, String(process.ppid));
  await assert.rejects(fileStorage(path).keys(), {
    code: 409,
    message: new RegExp(`in use by PID ${process.ppid}`),
  });
  writeFileSync(`${path}.lock`, String(2 ** 31 - 1));
  assert.deepEqual(await fileStorage(path).keys(), []);
  await fileStorage(path).close();
});

/** A program that opens the file, reports "locked" or its error's code, and runs on. */
const holder = (
  path,
  report,
) => `import(${JSON.stringify(import.meta.resolve("../dist/file-storage.js"))})
  .then(({ fileStorage }) => fileStorage(${JSON.stringify(path)}).keys())
  .then(() => "locked", ({ code }) => code).then(${report}), setInterval(() => {}, 1000)`;

async function inThread(t, path) {
  const worker = new Worker(
    holder(path, '(outcome) => require("node:worker_threads").parentPort.postMessage(outcome)'),
    { eval: true },
  );
  t.after(() => worker.terminate());
  return { worker, outcome: (await once(worker, "message"))[0] };
}

// A socket's address has at most 107 bytes.
for (const [kind, folder] of [
  ["short", "a"],
  ["long", "b".repeat(150)],
]) {
  test(
    `a second thread is kept out of a file with a ${kind} path, until the first has ended`,
    { skip: kind === "long" && process.platform !== "linux" },
    async (t) => {
      const path = join(directory, folder, "app.db");
      const { worker, outcome } = await inThread(t, path);
      assert.equal(outcome, "locked");
      await assert.rejects(fileStorage(path).keys(), {
        code: 409,
        message: new RegExp(`in use by PID ${process.pid}:`),
      });
      await worker.terminate();
      assert.deepEqual(await fileStorage(path).keys(), []);
      await fileStorage(path).close();
      assert.deepEqual(readdirSync(dirname(path)), ["app.db"]);
    },
  );
}

test("a killed process blocks no start, even if its PID is in use again, and only one successor gets the file", async (t) => {
  const path = newPath();
  const child = spawn(process.execPath, ["-e", holder(path, "console.log")]);
  assert.match(String(await once(child.stdout, "data")), /locked/);
  child.kill("SIGKILL");
  await once(child, "exit");
  writeFileSync(
    `${path}.lock`,
    readFileSync(`${path}.lock`, "utf8").replace(child.pid, process.ppid),
  );
  const threads = await Promise.all([1, 2, 3].map(() => inThread(t, path)));
  // All may have given way to each other.
  threads.push(await inThread(t, path));
  assert.deepEqual(threads.map(({ outcome }) => outcome).sort(), [409, 409, 409, "locked"]);
});

test("a symbolic link names the same storage as its file", async () => {
  const [path, link] = [newPath(), newPath()];
  await fileStorage(path).keys();
  symlinkSync(path, link);
  assert.equal(fileStorage(link), fileStorage(path));
  await fileStorage(path).close();
});

test("closing removes the bytes of a deleted object, also after a crash, however large the others are", async () => {
  const [path, crashed] = [newPath(), newPath()];
  const storage = fileStorage(path);
  const secret = { url: "comm://example.org/secret", key: "a", value: Buffer.from("diagnosis") };
  await storage.write([put("large", 100_000), secret]);
  await storage.write([{ ...secret, value: null }]);
  writeFileSync(crashed, readFileSync(path));
  assert.deepEqual(await keysOf(fileStorage(crashed)), ["large"]);
  for (const each of [path, crashed]) {
    await fileStorage(each).close();
    assert.equal(readFileSync(each).includes("diagnosis"), false);
  }
});

scenario(
  "a sign-out removes the user's name from a file that has no object of hers",
  async (_, syncer) => {
    const path = newPath();
    const alices = syncer(ALICE, { storage: fileStorage(path) });
    await alices.create(BOARD, {});
    await alices.flush();
    await alices.forget(BOARD);
    await alices.close();
    assert.equal(readFileSync(path).includes(ALICE), true);
    await syncer(ALICE, { storage: fileStorage(path) }).signOut();
    assert.equal(readFileSync(path).includes(ALICE), false);
  },
);

scenario("a failed write is reported, and written with the next one", async (_, syncer) => {
  const storage = fileStorage(newPath());
  const alices = syncer(ALICE, { storage });
  const { value } = await alices.create(BOARD, {});
  await alices.save();
  storage.write = () => Promise.reject(new Error("disk full"));
  const reported = alices.once("storageError");
  value.kept = true;
  await assert.rejects(alices.save(), { code: 500, reason: "storage", message: /disk full/ });
  assert.equal((await reported).code, 500);
  delete storage.write;
  await alices.close();
  const next = syncer(ALICE, { storage });
  assert.deepEqual((await next.subscribe(BOARD)).value, { kept: true });
  await next.close();
});

scenario("acknowledged edits are compacted, and forget() removes the rest", async (_, syncer) => {
  const storage = fileStorage(newPath());
  const alices = syncer(ALICE, { storage });
  const alice = await alices.create(BOARD, {});
  for (let n = 0; n <= 500; ++n) alice.data.set("n", n);
  await alice.flush();
  while ((await keysOf(storage)).length > 200) await alices.save();
  await alices.close();
  const next = syncer(ALICE, { storage });
  assert.deepEqual((await next.subscribe(BOARD)).value, { n: 500 });
  await next.forget(BOARD);
  assert.deepEqual(await storage.keys(), [
    ["syncline://storage/users", "first"],
    ["", "first"],
  ]); // the list of its users, and its copy
  await next.close();
});
