// Follows docs/guides/migration.md: from a database that Hocuspocus wrote to a Tiptap page over TLS, with a
// provider's token, a webhook and a revert. The guide's hosts are replaced with servers on loopback.
import assert from "node:assert/strict";
import { createHash, randomBytes, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import test from "node:test";
import { launchChromium } from "../e2e/support/browser.mjs";
import { freePorts } from "../e2e/support/free_ports.mjs";
import { makeCertificate, startProvider } from "../e2e/support/identity_provider.mjs";
import { becomes, DEADLINE } from "../support/until.mjs";
import { Reader } from "./reader.mjs";
import { readSteps } from "./steps.mjs";

const DATABASE = new URL("../e2e/fixtures/hocuspocus.sqlite", import.meta.url).pathname;
const IMPORTED_TEXT = "Ship it on Friday.";
const TYPED_TEXT = "A sentence typed by mistake.";

/** A browser that trusts this certificate and no other self-signed one. */
async function startBrowser(t, { cert }) {
  const key = new X509Certificate(readFileSync(cert)).publicKey.export({ type: "spki", format: "der" });
  const trust = `--ignore-certificate-errors-spki-list=${createHash("sha256").update(key).digest("base64")}`;
  const browser = await launchChromium([trust]);
  t.after(() => browser.close());
  return browser;
}

test("the migration guide leads from Hocuspocus to a hub", async (t) => {
  const [hubPort, vitePort, hookPort] = await freePorts(3);
  const tls = makeCertificate();
  const provider = await startProvider({ certificate: tls });
  const token = (sub, roles) =>
    provider.sign({ sub, iss: "https://login.example.org/", aud: ["notes", "account"], realm_access: { roles } });
  const application = `http://127.0.0.1:${vitePort}`;
  const guide = readFileSync("docs/guides/migration.md", "utf8")
    .replace(/\b(?:4455|3000)\b/g, (port) => (port === "4455" ? hubPort : hookPort))
    .replaceAll("0.0.0.0", "127.0.0.1")
    .replaceAll("sync.example.org", "localhost")
    .replaceAll("https://login.example.org/jwks", provider.url)
    .replaceAll("https://app.example.org", application)
    .replaceAll("YOUR_SECRET", randomBytes(32).toString("base64"));
  const sections = guide.split(/^## /m).filter((section) => /^\d\./.test(section)).map(readSteps);
  const [configure, importing, editor, webhook, revert, ...others] = sections;
  assert.deepEqual(others, []);

  const reader = new Reader({ hubPort, vitePort });
  t.after(() => reader.close());
  const shell = (code) => reader.run({ language: "sh", code });
  const file = (argument, code) => reader.file({ argument, code });

  // What the team has already.
  file("operator.jwt", await token("operator-1", ["operator"]));
  file("editor/login.js", `export const getAccessToken = async () => "${await token("auth0|ann", ["editor"])}"`);
  file("editor/index.html", '<div id="editor"></div><script type="module" src="main.js"></script>');
  await shell(`cp "${DATABASE}" hocuspocus.sqlite; cp "${tls.cert}" fullchain.pem; cp "${tls.key}" privkey.pem
               export SSL_CERT_FILE="${tls.cert}" NODE_EXTRA_CA_CERTS="${tls.cert}"`);

  await reader.follow([...configure, ...importing, ...editor, ...webhook]);
  const imported = await shell("syncline get docs/plan --as prosemirror");

  await shell("vite build editor --minify false");
  await reader.background({ language: "sh", code: "vite preview editor --host 127.0.0.1", argument: "until Local" });
  const browser = await startBrowser(t, tls);
  const page = await browser.newPage();
  page.setDefaultTimeout(2 * DEADLINE);
  const errors = [];
  page.on("pageerror", (error) => errors.push(error.message));
  await page.goto(application);
  const content = page.locator(".tiptap");
  await content.getByText(IMPORTED_TEXT).first().waitFor();
  const before = await content.innerHTML();

  await content.click();
  await page.keyboard.press("Control+A");
  await page.keyboard.type(TYPED_TEXT);
  const ann = "hyperty://example.org/auth0%7Cann";
  await reader.output({ code: `${ann} changed docs/plan: {"type":"doc"..."${TYPED_TEXT}"...]}` });

  await reader.follow(revert);
  await becomes(() => content.innerHTML(), before);
  assert.equal(await shell("syncline get docs/plan --as prosemirror"), imported);
  const log = (await shell("syncline log docs/plan --json")).trim().split("\n").map((line) => JSON.parse(line));
  const authors = log.map(({ by }) => by).filter((by, index, all) => by !== all[index - 1]);
  const operator = "hyperty://example.org/operator-1";
  assert.deepEqual(authors.slice(0, 3), [operator, ann, operator]);
  assert.deepEqual(errors, []);
});
