// The columns of a hub whose small volume has only the reserve for edits left, or nothing.
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import { objectPath } from "../../e2e/support/rest_client.mjs";
import { isReady } from "../../e2e/support/space_support.mjs";
import { MIB, mountVolume } from "../../e2e/support/volume.mjs";
import { until } from "../../support/until.mjs";
import { startGuardedHub } from "./hub.mjs";

/** Its reserve for edits is 4 MiB. */
async function hubOnVolume() {
  const volume = await mountVolume(16 * MIB);
  const hub = await startGuardedHub(volume.options);
  const { close } = hub;
  return Object.assign(hub, { volume, close: () => close().finally(volume.close) });
}

const holdsReserve = ({ volume }) => statSync(`${volume.path}/syncline.db.reserve`, { throwIfNoEntry: false })?.size >= MIB / 2;

/** The hub gains space by shortening its log, so this fills the disk until a write has failed. */
async function fillUp({ hub, ann, url }) {
  for (let attempt = 0; attempt < 10; attempt++) {
    hub.volume.fill();
    // The hub gives up its reserve while it cleans up after an earlier cell. The filler must not keep that space.
    if (!holdsReserve(hub)) {
      hub.volume.vacate();
      await until(() => holdsReserve(hub), "the reserve");
      continue;
    }
    const error = await ann.http("PUT", `${objectPath(`${url}-filler`)}/data/n`, attempt).then(() => null, (rejection) => rejection);
    if (error) return assert.equal(error.reason, "storage");
  }
  assert.fail("the hub accepts edits on a full disk");
}

const ON_VOLUME = {
  hub: hubOnVolume,
  atOnce: 1,
  before: ({ ann, url }) => ann.http("POST", "/api/v1/objects", { url: `${url}-filler` }),
};
const uploads = (row) => /^(POST .*\/files|file (attach|begin|write)|maintain restore_put)/.test(row.name);

function errorOnFullDisk(row) {
  // The row reports the close code 1013 as 429.
  if (row.protocol === "yjs") return "429 closed";
  // These routes report every failure of the hub that way, because repeating them may apply them twice.
  if (/^PATCH |\/(edit|schema)$/.test(row.name)) return "504 unknown_outcome";
  const storesSnapshot = /compact|^PUT .*history|^history name/.test(row.name);
  return (uploads(row) || row.needs.includes("items") || storesSnapshot || row.rewrites) && "500 storage";
}

export const DISK_COLUMNS = [
  {
    ...ON_VOLUME,
    name: "disk full for files",
    async prepare(cell) {
      await fillUp(cell);
      cell.hub.volume.vacate(2 * MIB);
      if (cell.row.name === "GET /readyz") await until(() => isReady(cell.hub), "a ready hub");
    },
    close: ({ hub }) => hub.volume.vacate(),
    expect: (row) => uploads(row) && "500 storage",
  },
  {
    ...ON_VOLUME,
    name: "full disk",
    prepare: fillUp,
    // No user can edit on a full disk, so Carl reads there, and writes once there is space.
    lift: ({ hub, carl, path }) => carl.http("GET", `${path}/data`).then(() => hub.volume.vacate()),
    close: ({ hub }) => hub.volume.vacate(),
    expect: errorOnFullDisk,
  },
];
