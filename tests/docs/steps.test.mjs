import assert from "node:assert/strict";
import test from "node:test";
import { fill } from "./programs.mjs";
import { appearsIn, readSteps } from "./steps.mjs";

const block = (language, code) => `\`\`\`${language}\n${code}\n\`\`\`\n`;

test("a marker applies to the next block only", () => {
  const page = [
    "<!-- test: hub -->\n",
    `<!-- test: skip needs root -->\n${block("sh", "apt install x")}`,
    `<!-- test: file a.json -->\n${block("json", "{}")}`,
    block("text", "a diagram"),
    block("sh", "ls"),
  ];
  assert.deepEqual(readSteps(page.join("\n")), [
    { action: "hub", argument: "" },
    { action: "file", argument: "a.json", language: "json", code: "{}\n" },
    { action: "run", argument: "", language: "sh", code: "ls\n" },
  ]);
});

test("an unknown or misplaced marker is an error", () => {
  assert.throws(() => readSteps("<!-- test: skipp -->\n"), /unknown marker "skipp"/);
  assert.throws(() => readSteps(`<!-- test: fails -->\n\nProse.\n\n${block("sh", "ls")}`), /not followed by a code block/);
  assert.throws(() => readSteps(`<!-- test: skip -->\n${block("sh", "ls")}`), /needs a reason/);
});

test("a template's replacement changes the next block only, and must match", () => {
  const blocks = readSteps(`## List\n\n${block("sh", "ls DIR")}\n${block("sh", "du DIR")}`);
  assert.equal(fill("@replace: DIR => $'a'@\n@sh: List@\n@sh: List@", blocks).source, "\nls $'a'\ndu DIR");
  assert.throws(() => fill("@replace: FILE => a@\n@sh: List@", blocks), /does not contain "FILE"/);
});

test("expected lines must appear whole and in order", () => {
  assert.ok(appearsIn("a [1]\n...\nc ... d\n", "x\na [1]\nb\nc 12 d\n"));
  assert.ok(!appearsIn("b\na", "a\nb"));
  assert.ok(!appearsIn("a\na", "a"));
  assert.ok(!appearsIn("Plan", "Plan B"));
});
