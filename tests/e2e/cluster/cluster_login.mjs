// A provider's tokens and TLS in a cluster, where each hub fetches the keys itself.
import assert from "node:assert/strict";
import test from "node:test";
import { until } from "../../support/until.mjs";
import { makeCertificate, startProvider, writeTemporary } from "../support/identity_provider.mjs";
import { configWith, rest } from "../support/login_support.mjs";
import { NatsServer, RECOVERY, startMember } from "../support/nats.mjs";
import { asking, run, unique } from "../support/support.mjs";

test("identities and configured grants hold on whichever hub owns an object", async (t) => {
  const nats = await new NatsServer().start();
  const provider = await startProvider();
  const grants = [
    { who: "*", object: "**", role: "reader" },
    { who: "role:editor", object: "**", role: "writer" },
  ];
  const more = ["--config", writeTemporary(configWith({ jwks_url: provider.url, grants }))];
  const { cert, key } = makeCertificate();
  const plain = await startMember(nats.url, { more });
  const secure = await startMember(nats.url, { more: [...more, "--tls-cert", cert, "--tls-key", key] });
  t.after(async () => {
    for (const hub of [plain, secure]) assert.equal((await hub.stop()).status, 0, hub.stderr);
    await nats.kill();
  });
  const secureUrl = secure.url.replace("ws", "wss");
  const overTls = (token) => ({ SYNCLINE_HUB: secureUrl, SSL_CERT_FILE: cert, SYNCLINE_TOKEN: token });
  const early = await provider.sign({ sub: "auth0|0" });
  await until(async () => (await plain.metric("cluster_hubs")) === 2, "both hubs", RECOVERY);
  await until(async () => (await run(["ls"], overTls(early))).status === 0, "the second hub", RECOVERY);

  provider.rotate();
  const editor = await provider.sign({ sub: "auth0|1", roles: ["editor"] });
  const reader = await provider.sign({ sub: "auth0|2" });
  const [first, second] = [unique(), unique()];
  assert.equal((await rest(plain, editor, "POST", "", { url: first, access: "open" })).status, 201);
  await asking({ env: overTls(editor) }).ok(["create", second, "--access", "open"]);
  for (const url of [first, second]) {
    const path = `/${encodeURIComponent(url)}`;
    await asking({ env: overTls(editor) }).ok(["set", url, "/n", "1"]);
    assert.equal((await rest(plain, reader, "GET", path)).body.owner, "hyperty://example.org/auth0%7C1");
    assert.equal((await rest(plain, reader, "PUT", `${path}/data/n`, 2)).status, 403);
    assert.equal((await run(["set", url, "/n", "2"], overTls(reader))).status, 1);
    assert.equal((await rest(plain, reader, "GET", `${path}/data/n`)).body, 1);
  }
});
