// Follows the guide to testing with the client's npm tarball. The linked workspace would bring a second React.
//
//     node tests/docs/testing.test.mjs build/release/syncline docs/guides/testing.md
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import test from "node:test";
import { freePorts } from "../e2e/support/free_ports.mjs";
import { Reader } from "./reader.mjs";
import { readSteps } from "./steps.mjs";

const INSTALL = `
  mkdir -p node_modules/{.bin,@syncline/client}
  tarball=$(npm pack --silent --ignore-scripts "${resolve("clients/js")}")
  tar -xf "$tarball" --strip-components=1 -C node_modules/@syncline/client
  for name in lib0 y-protocols react vitest .bin/vitest @testing-library; do
    ln -s "${resolve("node_modules")}/$name" "node_modules/$name"
  done`;

test("Vitest passes the guide's tests", async (t) => {
  const [hubPort] = await freePorts(1);
  const reader = new Reader({ hubPort });
  t.after(() => reader.close());
  await reader.run({ language: "sh", code: INSTALL });
  await reader.follow(readSteps(readFileSync(process.argv[3], "utf8").replace(/\b4455\b/g, hubPort)));
  await reader.output({ code: "Tests ...2 passed (2)" });
});
