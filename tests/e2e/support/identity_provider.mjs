// An identity provider on loopback, certificates, and hubs that use them.
import { execFileSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { join } from "node:path";
import { SignJWT } from "jose";
import { makeKeyPair } from "./key_pair.mjs";
import { temporaryDirectory } from "./support.mjs";

const KEY_TYPES = {
  RS256: ["rsa", { modulusLength: 2048 }],
  ES384: ["ec", { namedCurve: "P-384" }],
  ES512: ["ec", { namedCurve: "P-521" }],
  ES256: ["ec", { namedCurve: "P-256" }],
  EdDSA: ["ed25519"],
  Ed25519: ["ed25519"],
};

/** Returns `{ alg, kid, privateKey, publicKey, jwk }`, where `jwk` is the public key. */
export function makeKey(alg = "ES256", kid = randomUUID()) {
  const { privateKey, publicKey } = makeKeyPair(...KEY_TYPES[alg]);
  return { alg, kid, privateKey, publicKey, jwk: { ...publicKey.export({ format: "jwk" }), kid, alg, use: "sig" } };
}

export const ISSUER = "https://login.example.org/";

/** Signs a token that is valid for ten minutes, unless `claims` say otherwise. */
export function signToken({ alg, kid, privateKey }, claims, header = {}) {
  const now = Math.floor(Date.now() / 1000);
  return new SignJWT({ iss: ISSUER, iat: now, exp: now + 600, ...claims })
    .setProtectedHeader({ alg, kid, typ: "JWT", ...header })
    .sign(privateKey);
}

/** Writes text or bytes, or anything else as JSON, to a new file. Returns its path. */
export function writeTemporary(content, name = "file") {
  const path = join(temporaryDirectory(), name);
  writeFileSync(path, typeof content === "string" || Buffer.isBuffer(content) ? content : JSON.stringify(content), { mode: 0o600 });
  return path;
}

/**
 * Makes a certificate for localhost and 127.0.0.1, and returns the paths `{ cert, key }`. It is self-signed unless
 * `issuer` is another result of this function. `key` is a result of makeKey().
 */
export function makeCertificate({ name = "hub", key: pair = makeKey(), issuer } = {}) {
  const key = writeTemporary(pair.privateKey.export({ type: "pkcs8", format: "pem" }), "key.pem");
  const cert = join(temporaryDirectory(), "cert.pem");
  const names = "subjectAltName=DNS:localhost,IP:127.0.0.1";
  const args = ["req", "-x509", "-days", "2", "-subj", `/CN=${name}`, "-addext", names, "-key", key, "-out", cert];
  if (issuer) args.push("-CA", issuer.cert, "-CAkey", issuer.key);
  execFileSync("openssl", args, { stdio: "ignore" });
  return { cert, key };
}

/**
 * Serves `provider.keys` as a JWK set at `provider.url`, over HTTPS if `certificate` is given. Set `body` to serve
 * other JSON, and `status` to fail, or to null never to answer. `fetches` counts the requests. `sign(claims)` uses the
 * newest key.
 */
export async function startProvider({ keys = [makeKey()], certificate } = {}) {
  const provider = { keys, body: undefined, status: 200, fetches: 0 };
  const answer = (_, response) => {
    provider.fetches++;
    if (provider.status === null) return;
    response.writeHead(provider.status, { "content-type": "application/json" });
    response.end(JSON.stringify(provider.body ?? { keys: provider.keys.map(({ jwk }) => jwk) }));
  };
  const server = certificate
    ? https.createServer({ cert: readFileSync(certificate.cert), key: readFileSync(certificate.key) }, answer)
    : http.createServer(answer);
  server.on("connection", (socket) => socket.unref());
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  provider.url = `${certificate ? "https" : "http"}://127.0.0.1:${server.address().port}/jwks`;
  provider.sign = (claims) => signToken(provider.keys.at(-1), claims);
  provider.rotate = () => provider.keys.push(makeKey());
  provider.close = () => {
    server.close();
    server.closeAllConnections();
  };
  return provider;
}

/** Sends SIGHUP, and resolves to the hub's log from then until the reload has succeeded or failed. */
export async function reload(hub) {
  const before = hub.stderr.length;
  hub.child.kill("SIGHUP");
  await hub.until(({ stderr }) => /(configuration reloaded|reload failed).*\n/.test(stderr.slice(before)), "a reload");
  return hub.stderr.slice(before);
}
