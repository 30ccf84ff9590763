// Follows a Markdown page from top to bottom as a reader would (README.md in this folder).
//
//     node tests/docs/page.test.mjs build/release/syncline PAGE.md
import { readFileSync } from "node:fs";
import test from "node:test";
import { freePorts } from "../e2e/support/free_ports.mjs";
import { Reader } from "./reader.mjs";
import { readSteps } from "./steps.mjs";

const page = process.argv[3];

test(`the code in ${page} works`, async (t) => {
  const [hubPort, vitePort] = await freePorts(2);
  const markdown = readFileSync(page, "utf8")
    .replace(/\b4455\b/g, hubPort)
    .replace(/\b5173\b/g, vitePort);
  const reader = new Reader({ hubPort, vitePort });
  t.after(() => reader.close());
  await reader.follow(readSteps(markdown));
});
