// Makes the JWTs of a NATS operator with one account and one user, as the `nsc` tool would.
import { sign } from "node:crypto";
import { makeKeyPair } from "./key_pair.mjs";

const PREFIX = { operator: 14 << 3, account: 0, user: 20 << 3, seed: 18 << 3 };

/** An NKey: the bytes and their CRC-16 (XMODEM), in base 32. */
function nkey(bytes) {
  let crc = 0;
  for (const byte of bytes) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; ++bit) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  const bits = [...bytes, crc & 255, crc >> 8].map((byte) => byte.toString(2).padStart(8, "0")).join("");
  return bits.replace(/.{1,5}/g, (group) => "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567"[parseInt(group.padEnd(5, "0"), 2)]);
}

function keyPair(type) {
  const { privateKey } = makeKeyPair("ed25519");
  const { x, d } = privateKey.export({ format: "jwk" });
  const prefix = PREFIX[type];
  return {
    type,
    privateKey,
    id: nkey([prefix, ...Buffer.from(x, "base64url")]),
    seed: nkey([PREFIX.seed | (prefix >> 5), (prefix & 31) << 3, ...Buffer.from(d, "base64url")]),
  };
}

function jwt(issuer, subject, nats = {}) {
  const claims = { iat: 1, iss: issuer.id, sub: subject.id, nats: { ...nats, type: subject.type, version: 2 } };
  const signed = [{ typ: "JWT", alg: "ed25519-nkey" }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url"))
    .join(".");
  return `${signed}.${sign(null, Buffer.from(signed), issuer.privateKey).toString("base64url")}`;
}

/** Returns a server's configuration, and the text of the user's credentials file. */
export function operatorSetup() {
  const [operator, system, account, user] = ["operator", "account", "account", "user"].map(keyPair);
  const unlimited = { subs: -1, data: -1, payload: -1 };
  const limits = { ...unlimited, conn: -1, imports: -1, exports: -1, wildcards: true };
  const storage = { disk_storage: -1, mem_storage: -1, streams: -1, consumer: -1 };
  const block = (name, text) => `-----BEGIN ${name}-----\n${text}\n------END ${name}------\n`;
  return {
    config: `operator: "${jwt(operator, operator)}"
      system_account: ${system.id}
      resolver: MEMORY
      resolver_preload: {
        ${system.id}: "${jwt(operator, system, { limits })}"
        ${account.id}: "${jwt(operator, account, { limits: { ...limits, ...storage } })}"
      }`,
    credentials: block("NATS USER JWT", jwt(account, user, unlimited)) + block("USER NKEY SEED", user.seed),
  };
}
