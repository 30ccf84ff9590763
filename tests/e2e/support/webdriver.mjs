// Debian's Firefox and WebKit, which Playwright cannot drive: it needs builds of its own.
// Each launcher resolves to `{ version, goto(url), run(body, argument), type(text) }`, and stops with the test `t`.
import assert from "node:assert/strict";
import { execSync, spawn } from "node:child_process";
import { on, once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { WebSocket, WebSocketServer } from "ws";
import { DEADLINE, until } from "../../support/until.mjs";
import { freePort } from "./free_ports.mjs";
import { temporaryDirectory, within } from "./support.mjs";

const START_MS = 4 * DEADLINE;

/** Starts a program in a process group of its own. Resolves to the match of `ready` in its output. */
async function start(t, program, args, { ready, env }) {
  const child = spawn(program, args, { detached: true, env: { ...process.env, HOME: temporaryDirectory(), ...env } });
  await once(child, "spawn");
  const exited = once(child, "exit");
  t.after(async () => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid, "SIGTERM");
    await exited;
  });
  let output = "";
  const matched = new Promise((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text) => ready?.test((output += text)) && resolve(ready.exec(output)));
    if (!ready) resolve();
    exited.then(() => reject(new Error(`${program} has ended: ${output}`)));
  });
  return within(matched, `start of ${program}`, START_MS);
}

/** A server on a free port that drops every connection. */
async function listen() {
  const server = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
  await once(server, "listening");
  return server;
}

const callOf = (body, argument) => `(async () => JSON.stringify((await (${body})(${JSON.stringify(argument)})) ?? null))()`;
const keysOf = (text) => [{ type: "key", id: "keyboard", actions: [...text].flatMap((value) => [{ type: "keyDown", value }, { type: "keyUp", value }]) }];

/** Speaks WebDriver BiDi, since Debian has no geckodriver. `more`: further preferences. */
export async function launchFirefox(t, more = {}) {
  // Firefox's own requests end at this proxy. It uses none for loopback addresses.
  const proxy = await listen();
  t.after(() => proxy.close());
  const preferences = {
    "network.proxy.type": 1,
    "network.proxy.socks": "127.0.0.1",
    "network.proxy.socks_port": proxy.address().port,
    "network.proxy.socks5_remote_dns": true,
    "network.proxy.failover_direct": false,
    "network.proxy.allow_bypass": false,
    "network.connectivity-service.enabled": false,
    "network.captive-portal-service.enabled": false,
    "network.trr.mode": 5,
    "network.websocket.delay-failed-reconnects": false,
    ...more,
  };
  const profile = temporaryDirectory();
  writeFileSync(join(profile, "user.js"), Object.entries(preferences).map(([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`).join(""));
  const [, address] = await start(t, "firefox-esr", ["--headless", "--profile", profile, "--remote-debugging-port", "0", "about:blank"], { ready: /BiDi listening on (\S+)\s/ });
  const socket = new WebSocket(`${address}/session`);
  await once(socket, "open");
  let count = 0;
  async function send(method, params) {
    const id = ++count;
    socket.send(JSON.stringify({ id, method, params }));
    for await (const [data] of on(socket, "message", { signal: AbortSignal.timeout(START_MS) })) {
      const reply = JSON.parse(data);
      if (reply.id !== id) continue;
      assert.ok(!reply.error && !reply.result.exceptionDetails, `${method}: ${data}`);
      return reply.result;
    }
  }
  const { capabilities } = await send("session.new", { capabilities: {} });
  const { context } = await send("browsingContext.create", { type: "tab" });
  return {
    version: capabilities.browserVersion,
    goto: (url) => send("browsingContext.navigate", { context, url, wait: "complete" }),
    run: async (...call) => JSON.parse((await send("script.evaluate", { expression: callOf(...call), target: { context }, awaitPromise: true })).result.value),
    type: (text) => send("input.performActions", { context, actions: keysOf(text) }),
  };
}

/** WebKitGTK has no headless mode, so it gets an X server. */
async function webKitEnvironment(t) {
  const [, display] = await start(t, "Xvfb", ["-displayfd", "1", "-nolisten", "tcp"], { ready: /^(\d+)\n/m });
  return { DISPLAY: `:${display}`, NO_AT_BRIDGE: "1", WEBKIT_DISABLE_COMPOSITING_MODE: "1" };
}

/** What a page needs for launchWebKitOn(). */
export const REMOTE_CONTROL = `if (location.hash) {
  const socket = new WebSocket("ws://127.0.0.1:" + location.hash.slice(1));
  socket.onmessage = async ({ data }) => socket.send(await (0, eval)(data).catch((error) => JSON.stringify({ thrown: String(error) })));
}`;

/** Under WebDriver, WebKit stores in memory and without a limit. This one has its data on `volume` (volume.mjs), and only one page. */
export async function launchWebKitOn(t, volume) {
  const control = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  await once(control, "listening");
  t.after(() => control.close());
  const { data, through } = volume.options;
  const [browser] = execSync("ls /usr/lib/*/webkit2gtk-4.*/MiniBrowser", { encoding: "utf8" }).split("\n");
  let socket;
  return {
    async goto(url) {
      const connected = once(control, "connection");
      if (socket) socket.send("location.reload(), new Promise(() => {})");
      else await start(t, through[0], [...through.slice(1), browser, `${url}#${control.address().port}`], { env: { ...(await webKitEnvironment(t)), XDG_DATA_HOME: data } });
      [socket] = await within(connected, "the page", START_MS);
    },
    async run(...call) {
      socket.send(callOf(...call));
      const [answer] = await within(once(socket, "message"), "the page's answer", START_MS);
      return JSON.parse(answer);
    },
  };
}

export async function launchWebKit(t) {
  const port = await freePort();
  await start(t, "WebKitWebDriver", ["--host=127.0.0.1", `--port=${port}`], { env: await webKitEnvironment(t) });
  await until(() => fetch(`http://127.0.0.1:${port}/status`).then(({ ok }) => ok, () => false), "WebKitWebDriver");
  async function send(path, body) {
    const response = await fetch(`http://127.0.0.1:${port}/session${path}`, { method: "POST", body: JSON.stringify(body), signal: AbortSignal.timeout(START_MS) });
    const { value } = await response.json();
    assert.ok(response.ok, `${path}: ${JSON.stringify(value)}`);
    return value;
  }
  const { sessionId, capabilities } = await send("", { capabilities: {} });
  return {
    version: capabilities.browserVersion,
    goto: (url) => send(`/${sessionId}/url`, { url }),
    run: async (...call) => JSON.parse(await send(`/${sessionId}/execute/sync`, { script: `return ${callOf(...call)}`, args: [] })),
    type: (text) => send(`/${sessionId}/actions`, { actions: keysOf(text) }),
  };
}
