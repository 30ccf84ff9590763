// Installs Jest from the registry and the client from its tarball, and runs jest/ without a configuration.
import { join } from "node:path";
import test from "node:test";
import { startHub, temporaryDirectory } from "../e2e/support/support.mjs";
import { copySources, output, repository } from "./support.mjs";

test("the client works in Jest", async (t) => {
  const work = temporaryDirectory();
  copySources("tests/install/jest", work);
  const cwd = join(work, "tests/install/jest");
  const tarball = output("npm", ["pack", "--silent", "--ignore-scripts", join(repository, "clients/js")], { cwd }).trim();
  output("npm", ["install", "--ignore-scripts", `./${tarball}`], { cwd });

  for (const [name, flags] of [["with its defaults", []], ["with jsdom", ["--env=jsdom"]]]) {
    await t.test(name, async (t) => {
      const hub = await startHub();
      t.after(() => hub.stop());
      output(join(cwd, "node_modules/.bin/jest"), flags, { cwd, env: { HUB: hub.url }, timeout: 300_000 });
    });
  }
});
