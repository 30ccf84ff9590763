// `make docs`: the generated references cover the public APIs.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import * as client from "@syncline/client";
import { temporaryDirectory } from "../e2e/support.mjs";
import { output, repository } from "./support.mjs";

const docs = temporaryDirectory();
output(join(repository, "docs/api/build.sh"), [docs]);
const page = (path) => readFileSync(join(docs, path), "utf8");

test("the C++ reference has the public classes and the headers' opening comments, and no internals", () => {
  const classes = page("cpp/annotated.html");
  for (const name of ["Syncer", "SyncerOptions", "DataObject", "Node", "Value", "Error", "Observer", "Resolution"]) {
    assert.ok(classes.includes(`>${name}</a>`), name);
  }
  assert.doesNotMatch(classes, /Waiter|PendingState/);
  assert.match(page("cpp/classsyncline_1_1Syncer.html"), /catch_up/);
  assert.match(page("cpp/described_8hpp.html"), /Boost\.Describe/);
});

test("the JavaScript reference has a page for each export of the client", () => {
  const pages = ["classes", "functions"].flatMap((kind) => readdirSync(join(docs, "javascript", kind)));
  const exported = Object.keys(client).filter((name) => typeof client[name] === "function");
  assert.ok(exported.includes("Syncer"));
  for (const name of exported) assert.ok(pages.includes(`index.${name}.html`), name);
});
