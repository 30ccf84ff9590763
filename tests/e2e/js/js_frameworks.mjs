// @syncline/client/vue and /svelte in Chromium, as development builds: the guide's components, and those in frameworks/.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { basename, extname, join } from "node:path";
import process from "node:process";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { compile } from "svelte/compiler";
import { build, preview } from "vite";
import { compileScript, parse } from "vue/compiler-sfc";
import { OrderedList, Tree } from "@syncline/client";
import { DEADLINE, until } from "../../support/until.mjs";
import { launchChromium } from "../support/browser.mjs";
import { holds, startHub, syncer, temporaryDirectory, unique } from "../support/support.mjs";

const root = fileURLToPath(new URL("frameworks", import.meta.url));
const guide = readFileSync(new URL("../../../docs/guides/javascript.md", import.meta.url), "utf8");
const COMPILERS = {
  ".vue": (source, id) => compileScript(parse(source).descriptor, { id, inlineTemplate: true }).content,
  ".svelte": (source, filename) => compile(source, { filename, dev: true }).js.code,
};
/** The place of each of the guide's components among the blocks of its language. */
const GUIDE_BLOCKS = { "Guide.svelte": 1, "Guide.vue": 1, "GuideCards.vue": 2 };
const components = {
  name: "components",
  resolveId: (name) => (name.startsWith("./Guide") ? join(root, name) : null),
  load: (id) => (id.startsWith(join(root, "Guide")) ? guide.split(`\`\`\`${extname(id).slice(1)}\n`)[GUIDE_BLOCKS[basename(id)]].split("```")[0] : null),
  transform: (source, id) => COMPILERS[extname(id)]?.(source, id),
};

process.env.NODE_ENV = "development";
const config = {
  root,
  logLevel: "error",
  plugins: [components],
  define: { __VUE_OPTIONS_API__: true, __VUE_PROD_DEVTOOLS__: false, __VUE_PROD_HYDRATION_MISMATCH_DETAILS__: false },
  build: { outDir: temporaryDirectory(), emptyOutDir: true, minify: false },
  preview: { host: "127.0.0.1", port: 0 },
};
await build(config);
const server = await preview(config);
const hub = await startHub();
const bob = syncer(hub, "bob");
const board = await bob.create("board", { title: "Plan" }, { access: "open" });
const browser = await launchChromium();
test.after(async () => {
  await Promise.all([browser.close(), server.close(), bob.close()]);
  await hub.stop();
});

/** Runs `body` with a page that shows the component, and fails if the page logs an error or a warning. */
async function withPage(framework, component, body) {
  const page = await browser.newPage();
  const complaints = [];
  page.setDefaultTimeout(DEADLINE);
  page.on("pageerror", (error) => complaints.push(error.stack));
  page.on("console", (message) => ["error", "warning"].includes(message.type()) && complaints.push(message.text()));
  try {
    await page.clock.install();
    await page.goto(`${server.resolvedUrls.local[0]}?${new URLSearchParams({ hub: hub.url, framework, component })}`);
    await body(page);
  } finally {
    await page.close();
    assert.deepEqual(complaints, []);
  }
}

for (const framework of ["vue", "svelte"]) {
  test(`${framework}: the guide's input shares its writes and shows those of others`, () =>
    withPage(framework, "Guide", async (page) => {
      await page.locator("input").fill(framework);
      await holds(board, ({ title }) => title === framework, "the page's title");
      board.value.title = "Plan B";
      await until(async () => (await page.locator("input").inputValue()) === "Plan B", "Bob's title");
    }));

  test(`${framework}: a bound input keeps its caret while another user edits`, () =>
    withPage(framework, "Field", async (page) => {
      const retitle = (title) => {
        board.value.title = title;
        return until(async () => (await page.locator("input").inputValue()) === title, "Bob's title");
      };
      await retitle("plan");
      await page.locator("input").press("Home");
      await page.keyboard.type("go");
      await holds(board, ({ title }) => title === "goplan", "the typing");
      await retitle("a goplan");
      await page.keyboard.type("od ");
      await holds(board, ({ title }) => title === "a good plan", "the typing at the moved caret");
    }));

  test(`${framework}: a field that does not merge stores a plain string`, () =>
    withPage(framework, "Field", async (page) => {
      await page.locator("textarea").fill("Rome");
      await holds(board, ({ title }) => title === "Rome", "the typing");
      assert.equal(board.data.get("title"), "Rome");
    }));

  test(`${framework}: a page follows its user's role`, () =>
    withPage(framework, "Rights", async (page) => {
      const { url } = await bob.create(unique(), { title: "Plan" }, { access: "members" });
      const ann = "hyperty://example.org/ann";
      for (const [step, text] of [
        [() => page.getByLabel("URL").fill(url), "denied,false,"],
        [() => bob.setMember(url, ann, "viewer"), "Plan,false,viewer"],
        [() => bob.setMember(url, ann, "editor"), "Plan,true,editor"],
        [() => bob.removeMember(url, ann), "denied,false,"],
        [() => bob.setMember(url, ann, "editor"), "Plan,true,editor"],
        [() => bob.kick(url, ann), "kicked,false,"],
        [() => bob.setMember(url, ann, "viewer"), "Plan,false,viewer"],
        [() => page.getByLabel("Action").fill("read"), "Plan,true,viewer"],
      ]) {
        await step();
        await page.getByText(text, { exact: true }).waitFor();
      }
    }));

  test(`${framework}: the copy follows the component's selection`, () =>
    withPage(framework, "Steps", async (page) => {
      const { url } = await bob.create(unique(), { steps: [], a: 1, b: 2 }, { access: "open" });
      for (const [label, text, keys] of [["Only", "/steps", ""], ["URL", url, "steps"], ["Only", "/steps /b", "b,steps"], ["Only", "/a /steps", "a,steps"]]) {
        await page.getByLabel(label).fill(text);
        await page.getByLabel(label).blur();
        await until(async () => (await page.locator("h1").textContent()) === keys, `the members "${keys}"`);
      }
    }));

  test(`${framework}: an upload and a debounced write arrive after the unmount`, () =>
    withPage(framework, "Steps", async (page) => {
      const theirs = await bob.create(unique(), { steps: [] }, { access: "open" });
      await page.getByLabel("URL").fill(theirs.url);
      await page.getByLabel("URL").blur();
      await page.getByText("0 done").waitFor();
      await page.evaluate(async () => {
        const object = window.currentObject();
        window.unmount();
        await new Promise((resolve) => setTimeout(resolve, 50));
        object.value.title = "late";
        object.value.plan = await object.upload(new Uint8Array(600_000));
      });
      await holds(theirs, ({ title, plan }) => title === "late" && plan?.size === 600_000, "the late writes");
    }));

  test(`${framework}: useChildren and useNodeValue follow the tree and the component's parent`, () =>
    withPage(framework, "Steps", async (page) => {
      const { url, value } = await bob.create(unique(), { steps: [] }, { access: "open" });
      const lists = (text) => until(async () => (await page.locator("h2").textContent()) === text, `the children "${text}"`);
      await page.getByLabel("URL").fill(url);
      await page.getByLabel("URL").blur();
      await page.getByText("0 done").waitFor();
      const tree = new Tree(value, "nodes");
      for (const [parent, id] of [[null, "Ann"], ["Ann", "b"], ["Ann", "a"]]) tree.insert(parent, 0, id, id);
      await lists("Ann:a,b");
      tree.move("a", "b", 0);
      tree.set("Ann", "Anne");
      await lists("Anne:b");
      await page.getByLabel("Name").fill("b");
      await lists("b:a");
    }));

  test(`${framework}: useList follows the objects, and the component's glob, limit and search`, () =>
    withPage(framework, "Steps", async (page) => {
      const [folder, other] = [unique(), unique()];
      const lists = (text) => until(async () => (await page.locator("nav").textContent()) === text, `the list "${text}"`);
      const watch = async (glob) => {
        await page.getByLabel("Glob").fill(glob);
        await page.getByLabel("Glob").blur();
      };
      const roof = await bob.create(`${folder}/b`, { title: "Roof" });
      await bob.create(`${other}/a`, { title: "Pond" });
      await lists("");
      await watch(`${folder}/*`);
      await lists("Roof");
      await bob.create(`${folder}/a`, { title: "Fence" });
      roof.value.title = "Shed";
      await lists("Fence,Shed");
      await bob.create(`${folder}/c`, { title: "Attic" });
      await lists("Attic,Fence");
      await page.getByText("More of 3").click();
      await lists("Attic,Fence,Shed");
      await bob.delete(roof.url);
      await lists("Attic,Fence");
      await page.getByLabel("Search").pressSequentially("fen");
      await lists("Fence");
      await page.getByLabel("Search").fill("po");
      await watch(`${other}/*`);
      await lists("Pond");
    }));

  test(`${framework}: useFileUrl follows the reference and the name, and a click saves the file`, () =>
    withPage(framework, "Steps", async (page) => {
      const object = await bob.create(unique(), { steps: [] }, { access: "open" });
      const links = (pattern) => until(async () => pattern.test(await page.locator("a").getAttribute("href")), `a link like ${pattern}`);
      await page.getByLabel("URL").fill(object.url);
      await page.getByLabel("URL").blur();
      for (const text of ["<p>first", "<p>second"]) {
        object.value.plan = await object.upload(new Blob([text], { type: "text/html" }));
        await links(new RegExp(`${object.value.plan.file}.*name=Ann$`));
      }
      await page.getByLabel("Name").fill("Plan; 2.html");
      await links(/2\.html$/);
      const [download] = await Promise.all([page.waitForEvent("download"), page.locator("a").click()]);
      assert.deepEqual([download.suggestedFilename(), readFileSync(await download.path(), "utf8")], ["Plan; 2.html", "<p>second"]);
      delete object.value.plan;
      await links(/^null$/);
    }));

  test(`${framework}: lists, component state, presence and undo follow a shared object`, () =>
    withPage(framework, "Steps", async (page) => {
      const steps = ["plan", "paint", "sand"].map((what) => ({ id: what, what, done: false }));
      const theirs = await bob.create(unique(), { steps }, { access: "open" });
      const lists = (text) => until(async () => (await page.locator("li, output").allTextContents()).join() === text, text);
      const names = () => [...theirs.awareness.getStates().values()].map(({ name }) => name).sort().join();
      const click = async (...texts) => {
        for (const text of texts) await page.getByText(text, { exact: true }).click();
      };
      theirs.awareness.setLocalState({ name: "Bob" });
      await page.getByLabel("URL").fill(theirs.url);
      await page.getByLabel("Name").fill("Anna");
      await page.getByText("connected, 0 pending, with Bob, 3 steps").waitFor();
      await until(() => names() === "Anna,Bob", "the page's presence");

      const [, paint] = theirs.value.steps;
      await click("plan", "Finish");
      await lists("plan!,paint,sand,1 done");
      await click("Clear");
      await holds(theirs, (content) => content.steps.length === 2, "the removal");
      Object.assign(paint, { what: "varnish", done: true }); // still the same record
      await lists("varnish!,sand,1 done");
      await page.clock.fastForward(500); // a later edit is an undo step of its own
      await click("sand", "Remove");
      await page.getByText("connected, 0 pending, with Bob, 1 steps").waitFor();
      await page.getByText("0 unsent objects").waitFor();
      await click("Undo");
      await lists("varnish!,sand,1 done");

      await page.evaluate(() => window.unmount());
      await until(async () => (await bob.describe(theirs.url)).subscribers === 1 && names() === "Bob", "the page's leaving");
    }));
}

test("vue: the guide's vuedraggable moves the cards of an OrderedList, where a plain list throws", async () => {
  const theirs = await bob.create("cards", { cards: {}, tags: ["oak", "ash"] }, { access: "open" });
  const cards = new OrderedList(theirs.value.cards);
  const [saw] = ["Saw", "Sand", "Paint"].map((title) => cards.push({ title }));
  const titles = () => cards.values().map(({ title }) => title).join();
  await withPage("vue", "Drag", async (page) => {
    const shows = (expected) => until(async () => (await page.locator("li").allTextContents()).join() === expected && titles() === expected, expected);
    /** Drops `text` once Sortable has put it in the place of `target`, and `meanwhile` has ended. */
    const drag = async (text, target, meanwhile) => {
      const [dragged, other] = [text, target].map((each) => page.getByText(each, { exact: true }));
      const { x, y, height } = await other.boundingBox();
      await dragged.hover();
      await page.mouse.down();
      let step = 0;
      await until(async () => {
        await page.mouse.move(x + 10 + (++step % 5), y + height / 2);
        return (await dragged.boundingBox()).y === y;
      }, "the gap for the dragged element");
      await meanwhile?.();
      await page.mouse.up();
    };
    await shows("Saw,Sand,Paint");
    await drag("Saw", "Paint", () => {
      cards.at(saw).title = "Cut";
      return page.getByText("Cut").waitFor();
    });
    await shows("Sand,Paint,Cut");
    await drag("Paint", "Sand");
    await shows("Paint,Sand,Cut");
    cards.move(saw, 0);
    await shows("Cut,Paint,Sand");

    // Another user changes the list during a drag. The new title shows that the page has the change.
    const idOf = (title) => cards.ids().find((id) => cards.at(id).title === title);
    const races = [
      ["b", "d", () => cards.move(idOf("e"), 0), "e,A,c,d,b"],
      ["b", "d", () => cards.insert(0, { title: "n" }), "n,A,c,d,b,e"],
      ["b", "d", () => cards.delete(idOf("b")), "A,c,d,e"],
      ["b", "e", () => cards.delete(idOf("c")), "A,d,e,b"],
      ["b", "d", () => cards.delete(idOf("d")), "A,c,b,e"],
    ];
    for (const [text, target, change, expected] of races) {
      for (const id of cards.ids()) cards.delete(id);
      for (const title of "abcde") cards.push({ title });
      await shows("a,b,c,d,e");
      await drag(text, target, () => {
        change();
        cards.at(idOf("a")).title = "A";
        return page.getByText("A", { exact: true }).waitFor();
      });
      await shows(expected);
    }

    await drag("ash", "oak");
    await page.getByText("strict_lists").waitFor();
  });
});
