// Prints the download of the package that `make browser-peer` has built, and keeps it from growing unnoticed.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { brotliCompressSync } from "node:zlib";
import { repository } from "./support.mjs";

const BYTES_MAX = 1_200_000;

test("the browser's peer stays within its size", (t) => {
  const folder = join(repository, "build/browser-peer");
  const files = readdirSync(folder).filter((file) => /\.(js|wasm)$/.test(file));
  assert.ok(files.includes("core.wasm"));
  const bytes = files.reduce((sum, file) => sum + brotliCompressSync(readFileSync(join(folder, file))).length, 0);
  t.diagnostic(`${(bytes / 1e6).toFixed(3)} MB with Brotli`);
  assert.ok(bytes <= BYTES_MAX, `${bytes} bytes exceed ${BYTES_MAX}`);
});
