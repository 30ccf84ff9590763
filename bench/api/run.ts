// Builds and runs the benchmark of the public C++ API. An argument selects the rows whose title contains it.
import { withHub } from "../lib/hub_process.js";
import { parseOptions, SYNCLINE } from "../lib/options.js";
import { buildCpp, outputOf } from "../lib/process.js";

const { rounds, title } = parseOptions({ rounds: 7, title: "" }, "title");
const program = `${buildCpp("api")}/api`;
await withHub([SYNCLINE], async ({ url }) =>
  console.log(await outputOf([program, url, rounds, title])),
);
console.log(
  `Medians of ${rounds} alternating rounds. Times are CPU times, except for the read during a load.`,
);
