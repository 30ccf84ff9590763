// A hub with tokens, a history, webhooks, quotas, tenants and a hub-wide rule.
import assert from "node:assert/strict";
import { createHmac, randomBytes } from "node:crypto";
import { startHub } from "../../e2e/support/support.mjs";
import { startReceiver, writeConfig } from "../../e2e/support/webhook_receiver.mjs";

const secret = randomBytes(32);
export const identity = (name) => `hyperty://example.org/${name}`;

/** Enough for any one row. */
export const LIMITS = { connections: 1, creates: 1, updates: 2, bytes: 4000 };
export const TENANT_BYTES = 100_000;

/** Returns the path of a file with the key of the tokens. */
export const writeKey = () => writeConfig({ kty: "oct", k: secret.toString("base64url") });

export function token(name, role = "writer", object = "**", groups = [], more = {}) {
  const encoded = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
  const claims = { sub: identity(name), exp: Math.floor(Date.now() / 1000) + 3600, syncline: { grants: [{ object, role }], groups }, ...more };
  const text = `${encoded({ alg: "HS256" })}.${encoded(claims)}`;
  return `${text}.${createHmac("sha256", secret).update(text).digest("base64url")}`;
}

/** `options` are those of startHub, and `limits` add to the tenants'. The result also has `receiver` and `close()`. */
export async function startGuardedHub(options = {}, limits = {}) {
  let closeReceiver;
  const receiver = await startReceiver({ after: (close) => (closeReceiver = close) });
  const rate = (name) => ({ limit: LIMITS[name], seconds: 86_400 });
  const config = writeConfig({
    history: ["**"],
    webhooks: [{ ...receiver.config, events: ["object.changed", "object.deleted"], debounce_ms: 0 }],
    quotas: { connections: LIMITS.connections, creates: rate("creates"), updates: rate("updates"), bytes: rate("bytes"), exempt: ["ann", "carl"].map(identity) },
    tenants: { pattern: "*/**", limits: { total_bytes: TENANT_BYTES, ...limits }, overrides: { "(outside)": { total_bytes: null } } },
    access: { version: 2, rules: [{ effect: "deny", actions: "write", who: identity("intern-*"), path: "/items/*" }] },
  });
  const hub = await startHub({ ...options, more: ["--threads", "1", "--auth", writeKey(), "--config", config, ...(options.more ?? [])] });
  hub.receiver = receiver;
  hub.close = async () => {
    const { status } = await hub.stop();
    closeReceiver();
    assert.equal(status, 0, hub.stderr.slice(-2000));
  };
  return hub;
}
