// Runs each test on a site of its own. A further argument of the script selects tests by a pattern.
import process from "node:process";
import { describe, it } from "node:test";
import { AUDIT_TESTS } from "./audit.mjs";
import { CLIENT_TESTS } from "./clients.mjs";
import { ERASURE_TESTS } from "./erasure.mjs";
import { RESTORE_TESTS } from "./restore.mjs";
import { USAGE_TESTS } from "./usage.mjs";

export function testOperators(Site) {
  const tests = Object.entries({ ...RESTORE_TESTS, ...CLIENT_TESTS, ...ERASURE_TESTS, ...USAGE_TESTS, ...AUDIT_TESTS });
  describe("operators", { concurrency: 6 }, () => {
    for (const [name, body] of tests.filter(([each]) => each.match(process.argv[3]))) {
      it(name, async (t) => {
        const site = await Site.open(t);
        await body(site, t);
        await site.ok("check", ...site.storage);
      });
    }
  });
}
