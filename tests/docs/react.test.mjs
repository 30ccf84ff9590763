// Lints the React blocks of the JavaScript guide as the examples are linted. tests/e2e/js/js_react.mjs runs them.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { ESLint } from "eslint";
import { readSteps } from "./steps.mjs";

const eslint = new ESLint({ cwd: fileURLToPath(new URL("../..", import.meta.url)) });

async function problemsOf(code) {
  const [{ messages }] = await eslint.lintText(code, { filePath: "examples/guide.tsx" });
  return messages.filter(({ ruleId }) => !ruleId || ruleId.startsWith("react-hooks/"));
}

test("eslint-plugin-react-hooks accepts the JavaScript guide", async () => {
  const steps = readSteps(readFileSync(new URL("../../docs/guides/javascript.md", import.meta.url), "utf8"));
  const blocks = steps.filter(({ language }) => /^[jt]sx$/.test(language));
  assert.ok(blocks.length >= 2, "the guide has components");
  for (const { code } of blocks) assert.deepEqual(await problemsOf(code), []);
});

test("it rejects a write without useWrite", async () => {
  const problems = await problemsOf("function Row({ todo }) { return <input onChange={() => (todo.done = true)} />; }");
  assert.equal(problems[0].ruleId, "react-hooks/immutability");
});
