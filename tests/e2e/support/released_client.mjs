// The JavaScript client of release 0.7.
import { execFileSync, spawnSync } from "node:child_process";
import { symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "esbuild";
import { temporaryDirectory } from "./support.mjs";

const RELEASE = "f2090e4c";
/** The option of a test that uses it. */
export const skip =
  spawnSync("git", ["cat-file", "-e", RELEASE]).status !== 0 && "it needs the git history";

/** Builds the client of RELEASE, with this checkout's dependencies. Its syncers have edition 1, as its manual advises. */
export async function releasedClient() {
  const folder = temporaryDirectory();
  const input = execFileSync("git", ["archive", RELEASE, "clients/js"], { maxBuffer: Infinity });
  execFileSync("tar", ["-x", "-C", folder], { input });
  symlinkSync(resolve("node_modules"), join(folder, "node_modules"));
  const outfile = join(folder, "client.mjs");
  const entryPoints = [join(folder, "clients/js/src/index.ts")];
  await build({ entryPoints, outfile, bundle: true, format: "esm", packages: "external" });
  const client = await import(pathToFileURL(outfile));
  class Syncer extends client.Syncer {
    constructor(options) {
      super({ edition: 1, ...options });
    }
  }
  return { ...client, Syncer };
}
