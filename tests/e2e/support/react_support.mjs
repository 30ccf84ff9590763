// React DOM in jsdom, under StrictMode, and the guide's components. SYNCLINE_REACT=18 selects the older React.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { register } from "node:module";
import process from "node:process";
import { JSDOM } from "jsdom";
import { transformWithEsbuild } from "vite";
import { becomes } from "../../support/until.mjs";

const major = process.env.SYNCLINE_REACT ?? "19";
register("./react_loader.mjs", import.meta.url, { data: new URL(major === "18" ? "../../../clients/js/package.json" : "../package.json", import.meta.url).href });
globalThis.window = new JSDOM().window;
globalThis.document = window.document;
globalThis.navigator ??= window.navigator;

export const React = await import("react");
export const hooks = await import("@syncline/client/react");
export const { renderToString } = await import("react-dom/server");
const { flushSync } = await import("react-dom");
const { createRoot, hydrateRoot } = await import("react-dom/client");
assert.equal(React.version.split(".")[0], major);

/** Renders `element` until the test `t` ends, or hydrates `html` with it. */
export function mount(t, element, html = "") {
  const strict = (child) => React.createElement(React.StrictMode, null, child);
  const container = Object.assign(window.document.createElement("div"), { innerHTML: html });
  const root = html ? hydrateRoot(container, strict(element)) : createRoot(container);
  const render = (next) => flushSync(() => root.render(strict(next)));
  if (!html) render(element);
  t.after(() => root.unmount());
  return { container, render, shows: (text) => becomes(() => container.textContent, text) };
}

/** The component that a block of the guide exports as `name`. For React 19, the React Compiler compiles it. */
export async function guideComponent(name) {
  const guide = readFileSync(new URL("../../../docs/guides/javascript.md", import.meta.url), "utf8");
  let [, source] = [...guide.matchAll(/```jsx\n(.*?)```/gs)].find(([block]) => block.includes(`export function ${name}(`));
  if (major !== "18") {
    const { transformSync } = await import("@babel/core");
    source = transformSync(source, { filename: "guide.jsx", parserOpts: { plugins: ["jsx"] }, plugins: [["babel-plugin-react-compiler", { panicThreshold: "all_errors" }]] }).code;
    assert.match(source, /react\/compiler-runtime/);
  }
  const { code } = await transformWithEsbuild(source, "guide.jsx", { jsx: "automatic" });
  return (await import(`data:text/javascript,${encodeURIComponent(code)}`))[name];
}
