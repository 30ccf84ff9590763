// Runs the code of docs/guides/browser-peer.md under Vite's development server, with the package installed from its tarball.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import test from "node:test";
import ts from "typescript";
import { createServer } from "vite";
import { readSteps } from "../../docs/steps.mjs";
import { becomes } from "../../support/until.mjs";
import { nativePeer, newBrowser, PEER_DEADLINE, startRelay } from "../support/browser_peer_support.mjs";
import { PACKAGE } from "../support/peer_page.mjs";
import { temporaryDirectory } from "../support/support.mjs";

const blocks = readSteps(readFileSync("docs/guides/browser-peer.md", "utf8")).map(({ code }) => code);
const [viteConfig, opening, sharing, joining, inviting, showing, recovering, signingOut, ...others] = blocks;
assert.deepEqual(others, []);

const root = temporaryDirectory();
const { version } = JSON.parse(readFileSync(join(PACKAGE, "package.json"), "utf8"));
writeFileSync(join(root, "package.json"), '{ "type": "module" }');
execFileSync("npm", ["install", "--offline", "--no-audit", resolve(`build/packages/syncline-peer-${version}.tgz`)], { cwd: root });
symlinkSync(resolve("clients/js"), join(root, "node_modules/@syncline/client"));
writeFileSync(join(root, "vite.config.js"), viteConfig);
writeFileSync(join(root, "index.html"), '<!doctype html><script type="module" src="/main.js"></script>');

test("the package's types suit a syncer", () => {
  const file = join(root, "typed.ts");
  writeFileSync(file, `${opening.replace("(name, parameters)", "(name: string, parameters: object)").replace('"#error")', '"#error")!')}\n// @ts-expect-error\nawait openPeer({ connect: "" });`);
  const options = { strict: true, noEmit: true, target: ts.ScriptTarget.ES2022, module: ts.ModuleKind.NodeNext, types: [], skipLibCheck: true };
  assert.deepEqual(ts.getPreEmitDiagnostics(ts.createProgram([file], options)).map(({ messageText }) => messageText), []);
});

test("the guide's code shares, invites, shows a file, signs out and recovers", async (t) => {
  const relay = await startRelay(t);
  writeFileSync(join(root, "main.js"), `${opening.replace(/net:[^"]+/, relay.address)}\nObject.assign(globalThis, { peer, syncer, command });`);
  const server = await createServer({ root, logLevel: "error", server: { host: "127.0.0.1", port: 0, fs: { allow: [root, resolve("clients/js"), resolve("node_modules")] } } });
  await server.listen();
  t.after(() => server.close());
  async function visit(origin = server.resolvedUrls.local[0]) {
    const page = await newBrowser(t, { origin }).emptyTab();
    await page.waitForFunction("globalThis.command");
    return page;
  }
  /** Runs `code` with the variables `given`, and returns the value of `result`. */
  const run = (page, given, code, result) => page.evaluate(`(async ({ ${Object.keys(given)} }) => {\n${code}\nreturn ${result};\n})(${JSON.stringify(given)})`);

  const ann = await visit();
  const { url, code, link } = await run(ann, {}, `${sharing}globalThis.board = board;`, "{ url, code, link }");
  assert.deepEqual(await run(await visit(link), {}, joining, "[shared.toJSON(), location.hash]"), [{ title: "Plan B" }, ""]);
  const withFile = `const [file, image] = [new Blob(["photo"]), {}];\n${showing}`;
  assert.equal(await run(ann, {}, withFile, "(await fetch(image.src)).text()"), "photo");

  const cat = await visit();
  const invitee = await cat.evaluate("peer.identity");
  await run(ann, { url, invitee }, inviting, "null");
  const first = await run(ann, {}, `board.value.title = "Last";\n${signingOut}`, "peer.identity");
  assert.deepEqual(await ann.evaluate("indexedDB.databases()"), []);
  assert.equal(await run(cat, { url }, "", "(await syncer.subscribe(url)).value.title"), "Last");

  await ann.reload();
  await ann.waitForFunction("globalThis.command");
  const recovered = await run(ann, { url, code, first }, recovering, "[members[peer.identity], members[first], (await syncer.subscribe(url)).value.title]");
  assert.deepEqual(recovered, ["owner", "owner", "Last"]);

  // Cat edits while she cannot hear of her removal.
  await relay.stop();
  await run(cat, { url }, "const board = await syncer.subscribe(url); board.value.late = true; await board.flush();", "null");
  await cat.goto("about:blank");
  await nativePeer(t, ["--relay", "--gossip", /net:(.*)~/.exec(relay.address)[1]], { data: relay.data });
  await run(ann, { url, invitee }, 'await syncer.kick(url, invitee); await command("wait", { url });', "null");
  await cat.goBack();
  await cat.waitForFunction("globalThis.command");
  await becomes(() => run(cat, {}, "", '(await command("status")).objects[0].rejected_edits'), 1, PEER_DEADLINE);
  await assert.rejects(run(cat, {}, signingOut, "null"), /has rejected edits/);
});
