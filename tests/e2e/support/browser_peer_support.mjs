// What the tests of the browser's peer share: a relay, native peers and browsers, which all stop with the test.
import assert from "node:assert/strict";
import { DEADLINE } from "../../support/until.mjs";
import { PeerBrowser } from "./peer_page.mjs";
import { startHub, syncer, temporaryDirectory } from "./support.mjs";

/** Resolves to the process, with its `address`, `identity`, `syncer` and `command`. */
export async function nativePeer(t, more, options = {}) {
  const peer = await startHub({ mode: "peer", more, ...options });
  peer.address = /gossip on (\S+)/.exec(peer.stderr)?.[1];
  [, peer.identity] = /identity (hyperty:\S+)/.exec(peer.stderr);
  peer.syncer = syncer(peer, "user");
  peer.command = (name, parameters) => peer.syncer.execute("peer://local/commands", name, parameters);
  t.after(async () => {
    await peer.syncer.close();
    await peer.stop();
  });
  return peer;
}

export const startRelay = (t, more = [], options = {}) => nativePeer(t, ["--relay", "--gossip", "127.0.0.1:0", ...more], options);

export function newBrowser(t, site, more) {
  const browser = new PeerBrowser(site.origin, temporaryDirectory(), more);
  t.after(async () => {
    await browser.close();
    assert.deepEqual(browser.errors, []);
  });
  return browser;
}

export const command = (page, name, parameters) => page.evaluate((call) => globalThis.command(...call), [name, parameters]);

/** Makes the object the page's global `board`. */
export const open = (page, url) => page.evaluate(async (url) => void (globalThis.board = await globalThis.syncer.subscribe(url)), url);

export const content = (page) => page.evaluate(() => globalThis.board.toJSON());

/** Assigns the members, and waits until they are stored. */
export const save = (page, members) =>
  page.evaluate(async (members) => {
    Object.assign(globalThis.board.value, members);
    await globalThis.board.flush();
  }, members);

/** The deadline for waits that involve a browser's peer. */
export const PEER_DEADLINE = 2 * DEADLINE;

/** A relay, Ann's native peer with a board, and a tab of a browser that has joined it as a writer. */
export async function sharedBoard(t, site, data = { title: "Plan" }) {
  const relay = await startRelay(t);
  const ann = await nativePeer(t, ["--connect", relay.address]);
  const { url, code } = await ann.command("found", { path: "board", data });
  const board = await ann.syncer.subscribe(url);
  const browser = newBrowser(t, site);
  const page = await browser.tab();
  assert.equal(await command(page, "join", { ticket: await ann.command("ticket", { url, role: "writer" }) }), url);
  await open(page, url);
  return { relay, ann, url, code, board, browser, page };
}
