// Key pairs that are safe to export as JWKs.
import { createPrivateKey, createPublicKey, generateKeyPairSync } from "node:crypto";

/**
 * Like generateKeyPairSync(), whose own key objects can deadlock Node 20: a JWK export holds the
 * key's mutex while it allocates, and a garbage collection then destroys the finished generation
 * job, which locks the same mutex. Keys that are read from PEM share nothing with that job.
 */
export function makeKeyPair(type, options = {}) {
  const { privateKey, publicKey } = generateKeyPairSync(type, {
    ...options,
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
    publicKeyEncoding: { type: "spki", format: "pem" },
  });
  return { privateKey: createPrivateKey(privateKey), publicKey: createPublicKey(publicKey) };
}
