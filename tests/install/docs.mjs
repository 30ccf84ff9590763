// `make docs`: the site has the manual, its links and its search work, and the generated references cover the public APIs.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { dirname, extname, join, relative } from "node:path";
import test from "node:test";
import * as client from "@syncline/client";
import { parse } from "../docs/links.mjs";
import { launchChromium } from "../e2e/support/browser.mjs";
import { temporaryDirectory } from "../e2e/support/support.mjs";
import { DEADLINE } from "../support/until.mjs";
import { attempt, output, repository } from "./support.mjs";

const PYTHON = join(repository, "build/python/bin/python");
const BUILD_SITE = ["-B", join(repository, "docs/site/build.py")];
const TYPES = { ".html": "text/html", ".css": "text/css", ".js": "text/javascript", ".svg": "image/svg+xml" };

/** What a user searches for, and the start of a result that must be among the first three. */
const SEARCHES = {
  "sign out": "/docs/guides/sign-in.html",
  tenant: "/docs/guides/tenants.html",
  tenant_full: "/docs/reference/errors.html#row-tenant_full",
  moved_meanwhile: "/docs/reference/errors.html#row-moved_meanwhile",
  "restore a backup": "/docs/guides/runbook.html#restore-a-backup",
};

const docs = temporaryDirectory();
output(PYTHON, [...BUILD_SITE, docs], { cwd: repository });
const sitePages = filesBelow(docs).filter((file) => file.endsWith(".html"));
output(join(repository, "docs/api/build.sh"), [docs]);
const page = (path) => readFileSync(join(docs, path), "utf8");

function filesBelow(directory) {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? filesBelow(path) : [path];
  });
}

const attributes = (html, names) => Array.from(html.matchAll(new RegExp(`<\\w[^<>]*?\\s(?:${names})="([^"]*)"`, "g")), ([, value]) => value);
const anchors = new Map(sitePages.map((file) => [file, new Set(attributes(readFileSync(file, "utf8"), "id"))]));

/** Builds the site of a repository that has only `files`. Returns the result of the build, and the site's folder. */
function buildSiteOf(files) {
  const root = temporaryDirectory();
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return { ...attempt(PYTHON, [...BUILD_SITE, "site"], { cwd: root }), site: join(root, "site") };
}

/** Opens a tab on the site. `faults` collects failed requests, requests to other hosts and errors of scripts. */
async function browse(t, viewport) {
  const server = createServer((request, response) => {
    const file = join(docs, new URL(request.url, "http://127.0.0.1").pathname);
    if (!existsSync(file)) response.writeHead(404).end();
    else response.writeHead(200, { "Content-Type": TYPES[extname(file)] ?? "application/octet-stream" }).end(readFileSync(file));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => server.close());
  const baseURL = `http://127.0.0.1:${server.address().port}`;
  const browser = await launchChromium();
  t.after(() => browser.close());
  const tab = await browser.newPage({ baseURL, viewport });
  tab.setDefaultTimeout(DEADLINE);
  const faults = [];
  await tab.route(
    (url) => url.origin !== baseURL,
    (route) => {
      faults.push(`another host: ${route.request().url()}`);
      return route.abort();
    },
  );
  tab.on("response", (response) => response.ok() || faults.push(`${response.status()}: ${response.url()}`));
  tab.on("pageerror", (error) => faults.push(error.message));
  return { tab, faults };
}

test("the site has every page of the manual, with the anchors that GitHub gives its headings", () => {
  const sources = [...["README.md", "CHANGELOG.md", "CONTRIBUTING.md"].map((name) => join(repository, name)), ...filesBelow(join(repository, "docs"))];
  const missing = sources
    .filter((file) => file.endsWith(".md") && !file.includes("/node_modules/"))
    .flatMap((file) => {
      const path = relative(repository, file);
      const built = anchors.get(join(docs, path.replace(/README\.md$/, "index.md").replace(/\.md$/, ".html")));
      return built ? [...parse(file).anchors].filter((anchor) => !built.has(anchor)).map((anchor) => `${path}#${anchor}`) : [path];
    });
  assert.deepEqual(missing, [], "a page needs a link from another page");
});

test("every link in the site leads to a file and an anchor of the site", () => {
  // The server decides at which address it shows 404.html.
  const broken = sitePages
    .filter((file) => file !== join(docs, "404.html"))
    .flatMap((file) =>
      attributes(readFileSync(file, "utf8"), "href|src")
        .filter((link) => !/^[a-z]+:/.test(link))
        .filter((link) => {
          const [path, anchor] = link.split("#").map(decodeURIComponent);
          const target = path ? join(dirname(file), path) : file;
          return anchor ? !anchors.get(target)?.has(anchor) : !existsSync(target);
        })
        .map((link) => `${relative(docs, file)}: ${link}`),
    );
  assert.deepEqual(broken, []);
});

test("a broken link or anchor fails the site's build", () => {
  const { status, stderr, site } = buildSiteOf({
    "README.md": "# Front\n\n[a](./docs/README.md#index) [b](./docs/README.md#nothing) [c](examples) `[d](code.md)`\n",
    "docs/README.md": "# Index\n\n![a](gone.png) [b](../../outside.md)\n",
    "examples/README.md": "# Examples\n\n| a |\n|---|\n| [b](gone.cpp) |\n",
  });
  assert.equal(status, 1);
  assert.deepEqual(stderr.trimEnd().split("\n"), [
    "broken links:",
    "README.md: ./docs/README.md#nothing: no such heading",
    "docs/README.md: ../../outside.md: no such file in the repository",
    "docs/README.md: gone.png: no such file in the repository",
    "examples/README.md: gone.cpp: no such file in the repository",
  ]);
  assert.ok(!existsSync(site));
});

test("the site reads Markdown as a git host does, and shows the folders and sources that links lead to", () => {
  const { status, stderr, site } = buildSiteOf({
    "README.md": "# Front\n\n## `a*b*c` & `[d]`\n\nA list:\n- outer\n  - inner\n\n<!-- a marker -->\n[a folder](.hidden) [a line](.hidden/main.cpp#L1)\n",
    "docs/README.md": "# Index\n\n## Start\n\n- [Front](../README.md)\n",
    ".hidden/main.cpp": "// ``` [not a link](gone.md)\n",
    ".hidden/data.bin": Buffer.from([0, 255]),
  });
  assert.equal(status, 0, stderr);
  const read = (path) => readFileSync(join(site, path), "latin1");
  assert.match(read("index.html"), /<li>outer\s*<ul>\s*<li>inner/);
  assert.match(read("index.html"), /<h2 id="abc--d"><code>a(\*|&#42;)b/);
  assert.doesNotMatch(read("index.html"), /a marker/);
  assert.match(read("dot-hidden/index.html"), /href="main\.cpp\.html"/);
  assert.match(read("dot-hidden/main.cpp.html"), /\[not a link\]\(gone\.md\)/);
  assert.equal(read("dot-hidden/data.bin"), "\x00\xff");
});

test("a search finds a task or an error's reason, and the site loads nothing from other hosts", async (t) => {
  const { tab, faults } = await browse(t, { width: 1280, height: 800 });
  for (const path of ["/cpp/index.html", "/javascript/index.html", "/index.html"]) await tab.goto(path);
  await tab.click(".md-search__button");
  const results = tab.locator('a[href*="?h="]');
  for (const [words, wanted] of Object.entries(SEARCHES)) {
    await tab.getByPlaceholder("Search").fill("");
    await results.first().waitFor({ state: "detached" });
    await tab.getByPlaceholder("Search").fill(words);
    await results.first().waitFor();
    const first = await results.evaluateAll((links) => links.slice(0, 3).map((link) => link.pathname + link.hash));
    assert.ok(first.some((result) => result.startsWith(wanted)), `"${words}" finds ${first.join(", ")}`);
  }
  assert.deepEqual(faults, []);
});

test("pages with wide tables, code and pictures fit a phone", async (t) => {
  const { tab, faults } = await browse(t, { width: 360, height: 740 });
  for (const path of ["/index.html", "/docs/guides/comparison.html", "/docs/reference/errors.html"]) {
    await tab.goto(path);
    assert.ok((await tab.locator("html").evaluate((html) => html.scrollWidth)) <= 360, path);
  }
  assert.deepEqual(faults, []);
});

test("the C++ reference has the public classes and the headers' opening comments, and no internals", () => {
  const classes = page("cpp/annotated.html");
  for (const name of ["Syncer", "SyncerOptions", "DataObject", "Node", "Value", "Error", "Observer", "Resolution"]) {
    assert.ok(classes.includes(`>${name}</a>`), name);
  }
  assert.doesNotMatch(classes, /Waiter|PendingState/);
  assert.match(page("cpp/classsyncline_1_1Syncer.html"), /catch_up/);
  assert.match(page("cpp/described_8hpp.html"), /Boost\.Describe/);
});

test("the JavaScript reference has a page for each export of the client", () => {
  const pages = ["classes", "functions"].flatMap((kind) => readdirSync(join(docs, "javascript", kind)));
  const exported = Object.keys(client).filter((name) => typeof client[name] === "function");
  assert.ok(exported.includes("Syncer"));
  for (const name of exported) assert.ok(pages.includes(`index.${name}.html`), name);
});
