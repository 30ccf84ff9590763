// The helpers of the end-to-end tests: the watchdog, and key pairs that cannot deadlock.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import process from "node:process";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { writeTemporary } from "./identity_provider.mjs";
import { command, within } from "./support.mjs";

/** Starts a script whose second test, on line 4, has `body`. Its processes end with the test `t`. */
function startScript(t, body, { timeoutSeconds, flags = [] }) {
  const source = `import test from "node:test";
    import { startHub, within } from "${new URL("support.mjs", import.meta.url)}";
    test("the first", () => {});
    test("the second", async () => { ${body} });`;
  const child = spawn(process.execPath, [...flags, writeTemporary(source, "script.mjs"), command], {
    env: { ...process.env, SYNCLINE_E2E_TIMEOUT: String(timeoutSeconds) },
    detached: true,
  });
  const script = { output: "", closed: once(child, "close") };
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => (script.output += text));
  t.after(() => child.exitCode === null && process.kill(-child.pid, "SIGKILL"));
  script.prints = (text) => until(() => script.output.includes(text), `"${text}" from the script`);
  return script;
}

const SECOND_TEST = /last test or hook started: "the second" at .*script.mjs:4\n/;
/** Long enough for a busy machine to reach the second test first. */
const timeoutSeconds = 10;

test("the watchdog names the test in which a script hangs", { concurrency: true }, async (t) => {
  await Promise.all([
    t.test("with its waits and processes", async (t) => {
      const body = `await startHub(); await within(new Promise(() => {}), "reply", 600_000);`;
      const script = startScript(t, body, { timeoutSeconds });
      await script.prints("open handles");
      assert.match(script.output, SECOND_TEST);
      assert.match(script.output, /watchdog: waiting for: reply\n/);
      assert.match(script.output, /watchdog: running: syncline hub --listen [^]*listening on/);
    }),
    t.test("if the main thread is blocked", async (t) => {
      const script = startScript(t, "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);", { timeoutSeconds });
      await script.prints("the main thread is blocked");
      assert.match(script.output, SECOND_TEST);
    }),
  ]);
});

test("the watchdog does not keep a finished script alive", async (t) => {
  const script = startScript(t, "", { timeoutSeconds: 600 });
  assert.deepEqual(await within(script.closed, "end of the script"), [0, null]);
  assert.doesNotMatch(script.output, /watchdog/);
});

test("a new key can be exported as a JWK while garbage is collected", async (t) => {
  const body = `const { makeKey } = await import("${new URL("identity_provider.mjs", import.meta.url)}");
    for (let keys = 0; keys < 300; keys++) {
      const { publicKey } = makeKey();
      for (let exports = 0; exports < 100; exports++) publicKey.export({ format: "jwk" });
    }`;
  // A small young generation makes collections frequent.
  const script = startScript(t, body, { timeoutSeconds: 600, flags: ["--max-semi-space-size=1"] });
  assert.deepEqual(await within(script.closed, "end of the script"), [0, null], script.output);
});
