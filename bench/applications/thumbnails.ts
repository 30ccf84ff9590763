// The round trips that a syncer needs for 100 small files.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { Syncer } from "@syncline/client";
import type { SyncerOptions } from "@syncline/client";
import { WebSocket } from "ws";
import { identityOf } from "../lib/hub.js";
import { withHub } from "../lib/hub_process.js";
import type { Report } from "../lib/table.js";

const FILES = 100;
const BYTES = 5000;
const TRIP_MS = 150;
/** What HTTP/1.1 needs with a browser's six connections. */
const TARGET = Math.ceil(FILES / 6);

export async function measureThumbnails(syncline: string, report: Report): Promise<void> {
  let trips = 0;
  /** What is sent within TRIP_MS leaves together, and counts as one round trip. */
  class FarSocket extends WebSocket {
    private readonly held: Uint8Array[] = [];
    override send(data: Uint8Array): void {
      if (this.held.push(data) > 1) return;
      setTimeout(() => {
        trips++;
        for (const one of this.held.splice(0)) super.send(one);
      }, TRIP_MS);
    }
  }
  const count = async <T>(job: string, start: () => Promise<T>[]): Promise<T[]> => {
    trips = 0;
    const results = await Promise.all(start());
    report(job, `${trips}`, `at most ${TARGET}`, trips <= TARGET);
    return results;
  };
  await withHub([syncline], async ({ url }) => {
    const syncer = new Syncer({ url, identity: identityOf("owner"), WebSocket: FarSocket as unknown as SyncerOptions["WebSocket"] });
    try {
      const album = await syncer.create("album");
      const files = await count("round trips for uploading 100 thumbnails", () => Array.from({ length: FILES }, () => album.upload(randomBytes(BYTES))));
      const blobs = await count("round trips for 100 thumbnails", () => files.map((file) => album.download(file)));
      assert.ok(blobs.every(({ size }) => size === BYTES));
    } finally {
      await syncer.close();
    }
  });
}
