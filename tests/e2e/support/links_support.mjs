// A hub with tokens, for the tests of links and transfers.
import { createHmac } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { configWith } from "./login_support.mjs";
import { startHub, temporaryDirectory } from "./support.mjs";

const secret = "the secret of the tokens in these tests";

export function tokenOf(sub, claims = {}, seconds = 3600) {
  const parts = [{ alg: "HS256" }, { sub, exp: Math.ceil(Date.now() / 1000) + seconds, ...claims }];
  const text = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${text}.${createHmac("sha256", secret).update(text).digest("base64url")}`;
}

/** Starts a hub that also has `http`, `connect(token, options)` and `reload(settings)`. All end with the test. */
export async function startTokenHub(t, settings = {}, options = {}) {
  const path = join(temporaryDirectory(), "hub.json");
  const configure = ({ auth, ...rest }) => writeFileSync(path, JSON.stringify({ ...configWith({ secret, ...auth }), ...rest }));
  configure(settings);
  const hub = await startHub({ more: ["--config", path, "--threads", "2"], ...options });
  const clients = [];
  t.after(() => Promise.all([...clients.map((client) => client.close()), hub.stop()]));
  return Object.assign(hub, {
    http: hub.url.replace("ws", "http"),
    connect(token, more = {}) {
      clients.push(new Syncer({ url: hub.url, token, WebSocket, ...more }));
      return clients.at(-1);
    },
    async reload(changed) {
      const from = hub.stderr.length;
      configure(changed);
      hub.child.kill("SIGHUP");
      await hub.until(({ stderr }) => stderr.includes("configuration reloaded", from), "the reload");
    },
  });
}
