// A query counts the secret only for a caller whose plain read has it, although Ann's has cached it.
import assert from "node:assert/strict";

const PROBES = [{ search: "class" }, { where: { "/secret": { like: "class*" } }, order: ["/secret"] }];

/** `count` resolves to Bob's total for the options of a query. */
export const query = (count) => ({
  async prepare({ ann, url }) {
    for (const probe of PROBES) assert.equal((await ann.http("POST", "/api/v1/query", { glob: url, ...probe })).objects.length, 1);
  },
  async run(cell) {
    const data = await cell.bob.http("GET", `${cell.path}/data`).catch(() => null);
    assert.equal(await count(cell, { count: true }), data ? 1 : 0);
    for (const probe of PROBES) assert.equal(await count(cell, { ...probe, count: true }), data?.secret ? 1 : 0);
  },
});
