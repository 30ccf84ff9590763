// The client's and the peer's storage in real browsers, with a small quota. `make soak` adds Firefox and WebKit.
/* global syncline, Database, noise, storage */
import assert from "node:assert/strict";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { until } from "../../support/until.mjs";
import { launchChromium } from "../support/browser.mjs";
import { servePage } from "../support/client_page.mjs";
import { MIB, mountVolume } from "../support/volume.mjs";
import { launchFirefox, launchWebKitOn, REMOTE_CONTROL } from "../support/webdriver.mjs";

const QUOTA = 12e6;
const PEER_DATABASE = fileURLToPath(new URL("../../../clients/peer/src/database.ts", import.meta.url));
const server = await servePage(REMOTE_CONTROL, `import { Database } from ${JSON.stringify(PEER_DATABASE)}; globalThis.Database = Database;`);
const origin = `http://127.0.0.1:${server.address().port}`;
test.after(() => server.close());

/** Each has the sizes of the values that fill it. Browsers store large ones as files, and fail otherwise then. */
const BROWSERS = {
  Chromium: {
    sizes: [5e6, 3e5],
    async launch(t) {
      const browser = await launchChromium();
      t.after(() => browser.close());
      const page = await browser.newPage();
      await (await page.context().newCDPSession(page)).send("Storage.overrideQuotaForOrigin", { origin, quotaSize: QUOTA });
      return { goto: (url) => page.goto(url), run: (body, argument) => page.evaluate(body, argument) };
    },
  },
  ...(process.env.SYNCLINE_ALL_BROWSERS && {
    Firefox: { sizes: [2e7, 5e6, 3e5], launch: (t) => launchFirefox(t, { "dom.quotaManager.temporaryStorage.fixedLimit": QUOTA / 1000 }) },
    // Its quota cannot be set.
    WebKit: {
      sizes: [2e6, 3e5],
      async launch(t) {
        const volume = await mountVolume(16 * MIB);
        t.after(volume.close);
        return launchWebKitOn(t, volume);
      },
    },
  }),
};

async function load(page) {
  await page.goto(origin);
  await until(() => page.run(() => "Database" in window), "the client");
  await page.run(() => {
    window.storage = syncline.indexedDbStorage("records", { persist: false });
    window.noise = (size) => {
      const bytes = new Uint8Array(size);
      for (let at = 0; at < size; at += 65536) crypto.getRandomValues(bytes.subarray(at, at + 65536));
      return bytes;
    };
  });
}

/** Makes certain what is a race in Firefox: after commit(), a failed request does not abort its transaction. */
function commitLikeFirefox() {
  IDBTransaction.prototype.commit = function () {
    this.addEventListener("error", (event) => event.preventDefault());
  };
}

for (const [name, { launch, sizes }] of Object.entries(BROWSERS)) {
  test(`${name}: a write with a failed request fails whole, and a replaced worker writes nothing`, async (t) => {
    const page = await launch(t);
    await load(page);
    await page.run(commitLikeFirefox);
    const client = await page.run(async () => {
      const record = (key) => ({ url: "note", key, value: noise(9) });
      await storage.write([record("old")]);
      const { put, add } = IDBObjectStore.prototype;
      IDBObjectStore.prototype.put = add;
      const outcome = await storage.write([record("new"), record("old")]).then(() => "saved", (error) => error.name);
      IDBObjectStore.prototype.put = put;
      return [outcome, await storage.keys()];
    });
    assert.deepEqual(client, ["ConstraintError", [["note", "old"]]]);

    const peer = await page.run(async () => {
      const replaced = await Database.open("peer", true, () => {});
      const serving = await Database.open("peer", true, () => {});
      const outcome = await replaced.write([{ key: Uint8Array.of(1), value: noise(9) }]).then(() => "saved", (error) => error.message);
      return [outcome, (await serving.read([{ first: Uint8Array.of(0), end: Uint8Array.of(9), limit: 0 }])).length];
    });
    assert.deepEqual(peer, ["another tab has taken the peer over", 0]);
  });

  for (const size of sizes) {
    test(`${name}: the client's full storage has exactly the writes of ${size} bytes that have succeeded`, async (t) => {
      const page = await launch(t);
      await load(page);
      const write = (at) =>
        page.run(
          ([key, bytes]) => storage.write(["small", "large"].map((url) => ({ url, key, value: noise(url === "large" ? bytes : 9) }))).then(() => true, () => false),
          [`${at}`, size],
        );
      let saved = 0;
      while (await write(saved)) assert.ok(++saved < 100, "the storage never fills");
      assert.ok(saved > 0 || size > QUOTA);
      await load(page);
      const expected = Array.from({ length: saved }, (_, at) => [`large,${at}`, `small,${at}`]).flat();
      assert.deepEqual((await page.run(() => storage.keys())).map(String).sort(), expected.sort());
    });

    test(`${name}: the peer recognises a storage that values of ${size} bytes have filled`, async (t) => {
      const page = await launch(t);
      await load(page);
      await page.run(async () => void (window.rows = await Database.open("peer", true, (why) => (window.lost = why))));
      const write = (at) => page.run(([key, bytes]) => window.rows.write([{ key: Uint8Array.of(key), value: noise(bytes) }]).then(() => null, (error) => error.reason ?? `${error}`), [at, size]);
      let [saved, failure] = [0, null];
      while (!(failure = await write(saved))) assert.ok(++saved < 100, "the storage never fills");
      const stored = await page.run((last) => window.rows.read([{ first: Uint8Array.of(last), end: Uint8Array.of(200), limit: 0 }]).then((rows) => rows.length, String), Math.max(saved - 1, 0));
      assert.deepEqual([failure, stored, await page.run(() => window.lost ?? null)], ["full", Math.min(saved, 1), null]);
    });
  }
}
