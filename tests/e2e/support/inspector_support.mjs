// For the inspector's tests: REST as one caller, and the page in Debian's Chromium.
import assert from "node:assert/strict";
import test from "node:test";
import { DEADLINE, until } from "../../support/until.mjs";
import { launchChromium } from "./browser.mjs";

export const who = (name) => `hyperty://example.org/${name}`;

/** REST requests with a token, or with a claimed identity. */
export function rest(hub, { token, identity } = {}) {
  const objects = `${hub.url.replace(/^ws/, "http")}/api/v1/objects`;
  const send = (method, object, action, body) => {
    const url = new URL([objects, object && encodeURIComponent(object), action].filter(Boolean).join("/"));
    if (identity) url.search += `${url.search ? "&" : ""}identity=${identity}`;
    const headers = token ? { Authorization: `Bearer ${token}` } : {};
    return fetch(url, { method, headers, body: body instanceof Uint8Array ? body : JSON.stringify(body) });
  };
  const ok = async (...request) => {
    const response = await send(...request);
    const text = await response.text();
    assert.ok(response.ok, `${request.slice(0, 3).join(" ")}: ${text}`);
    return text && JSON.parse(text);
  };
  return { send, ok, create: (url, data, access = "open") => ok("POST", "", "", { url, data, access }) };
}

/** The inspector in one tab. */
class Inspector {
  constructor(page) {
    this.page = page;
    this.dialog = page.getByRole("dialog");
    this.objects = page.getByRole("listbox", { name: "Objects" }).getByRole("option");
    this.tree = page.getByRole("tree");
    this.changes = page.getByRole("complementary", { name: "Changes" }).getByRole("listitem");
  }

  /** The rows of the tree that contain `text`. */
  row(text) {
    return this.page.getByRole("treeitem").filter({ hasText: text });
  }

  sees(text) {
    return this.page.getByText(text).filter({ visible: true }).first().waitFor();
  }

  tab(name) {
    return this.page.getByRole("tab", { name, exact: true }).click();
  }

  async press(...keys) {
    for (const key of keys) await this.page.keyboard.press(key);
  }

  /** Waits until the list of objects has exactly these names. */
  lists(names) {
    const shown = () => this.objects.locator(".name").allTextContents();
    return until(async () => String(await shown()) === String(names), `the objects ${names}`);
  }

  /** Opens the editor of a row, and submits `value`. */
  async edit(row, value) {
    await this.row(row).click();
    await this.press("Enter");
    await this.dialog.getByRole("textbox").fill(value);
    await this.press("Enter");
  }

  saved() {
    return this.dialog.waitFor({ state: "detached" });
  }
}

/** Starts Chromium until the tests end. `open` fails its test if the page throws or breaks its CSP. */
export async function startBrowser() {
  const browser = await launchChromium();
  test.after(() => browser.close());

  /** `base` is a hub or a URL; `fragment` has the fields of a deep link. */
  return async function open(t, base, fragment = {}, options = {}) {
    const context = await browser.newContext(options);
    const page = await context.newPage();
    page.setDefaultTimeout(2 * DEADLINE);
    const inspector = Object.assign(new Inspector(page), { requests: [] });
    const complaints = [];
    page.on("pageerror", (error) => complaints.push(String(error.stack)));
    page.on("console", (message) => /Content Security Policy/.test(message.text()) && complaints.push(message.text()));
    page.on("request", (request) => inspector.requests.push(request.url().replace(/#.*/, "")));
    page.on("websocket", (socket) => inspector.requests.push(socket.url()));
    t.after(async () => {
      await context.close();
      assert.deepEqual(complaints, []);
    });
    const url = base.url ? `${base.url.replace(/^ws/, "http")}/` : base;
    await page.goto(`${url}#${new URLSearchParams(fragment)}`);
    return inspector;
  };
}
