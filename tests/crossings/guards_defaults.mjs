// The guards that hold without any setting, against each way of meeting them. README.md explains the table.
//
//     node tests/crossings/guards_defaults.mjs SYNCLINE [--driver PATH] [PATTERN…]
import { existsSync } from "node:fs";
import process from "node:process";
import { describe, test } from "node:test";
import { patterns } from "./data/options.mjs";
import { DEFAULT_ROWS } from "./guards/default_rows.mjs";

// Most of the time would be spent in fsync.
if (existsSync("/dev/shm")) process.env.TMPDIR = "/dev/shm";

describe("defaults", { concurrency: 4 }, () => {
  for (const [name, row] of Object.entries(DEFAULT_ROWS))
    for (const way of row.ways)
      if (patterns.every((pattern) => pattern.test(`${name}: ${way}`))) test(`${name}: ${way}`, (t) => row.run(t, way));
});
