// Checks the links of the repository in the working directory.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import { checkLinks } from "./links.mjs";

test("every link and anchor in the repository leads somewhere", () => {
  const { checked, broken } = checkLinks(process.cwd());
  assert.ok(checked > 0, "found no links: run this test in the repository's root");
  assert.ok(broken.length === 0, `broken links:\n${broken.join("\n")}`);
});

test("missing files and headings are reported, and code is not taken for a link", (t) => {
  const root = mkdtempSync(join(tmpdir(), "syncline-links-"));
  t.after(() => rmSync(root, { recursive: true }));
  const docs = "docs";
  mkdirSync(join(root, docs));
  writeFileSync(join(root, docs, "a.md"), "# `set()` & **more**\n## Twice\n## Twice\n[up](../README.md#nothing)\n");
  writeFileSync(join(root, "main.cpp"), `// See ${docs}/a.md#twice and ${docs}/b.md.\n`);
  const readme = [
    `[a](${docs}/a.md#set--more) [b](${docs}/a.md#twice-1) [c](https://example.org/x) \`[d](code)\``,
    "```cpp\nauto f = [&](int x) {};\n```",
    `| table |\n|---|\n| [e](gone.md) |`,
    `- [f](${docs}/a.md#twice-2) [g](../outside.md)`,
  ];
  writeFileSync(join(root, "README.md"), readme.join("\n\n"));

  assert.deepEqual(checkLinks(root).broken.sort(), [
    "README.md: ../outside.md: outside the repository",
    `README.md: ${docs}/a.md#twice-2: no such heading`,
    "README.md: gone.md: no such file",
    `${docs}/a.md: ../README.md#nothing: no such heading`,
    `main.cpp: ${docs}/b.md: no such file`,
  ]);
});
