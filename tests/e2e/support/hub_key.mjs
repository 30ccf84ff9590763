// A key for a hub's option --auth, and tokens that are signed with it.
import { createHmac, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryDirectory } from "./support.mjs";

const secret = randomBytes(32);
export const keyFile = join(temporaryDirectory(), "key.json");
writeFileSync(keyFile, JSON.stringify({ kty: "oct", k: secret.toString("base64url") }), { mode: 0o600 });

/** A writer's token, which expires in `seconds`. */
export function tokenOf(name, seconds = 600) {
  const claims = { sub: `hyperty://example.org/${name}`, exp: Math.floor(Date.now() / 1000) + seconds, syncline: { grants: [{ object: "**", role: "writer" }] } };
  const text = [{ alg: "HS256" }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${text}.${createHmac("sha256", secret).update(text).digest("base64url")}`;
}
