// Starts this machine's Chromium, wherever it is on the PATH.
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";

// The headless shell is Playwright's default. The full browser also renders its own interface for each context.
const NAMES = ["chromium-headless-shell", "chromium", "chromium-browser", "google-chrome"];

export function chromiumPath() {
  const folders = process.env.PATH.split(delimiter);
  const path = NAMES.flatMap((name) => folders.map((folder) => join(folder, name))).find(existsSync);
  assert.ok(path, `none of ${NAMES.join(", ")} is on the PATH: install Chromium`);
  return path;
}

/** `more`: further arguments of the browser. `options` go to Playwright. */
export async function launchChromium(more = [], options = {}) {
  const { chromium } = await import("playwright-core");
  return chromium.launch({ executablePath: chromiumPath(), chromiumSandbox: false, ...options, args: ["--disable-background-networking", "--disable-gpu", ...more] });
}
