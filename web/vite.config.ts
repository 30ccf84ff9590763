// Builds the inspector (index.html) and the demo page (demo.html). The client comes from its sources,
// so a change there needs no build in between. `vite dev` and `vite preview` pass a hub's routes on.
import { defineConfig, loadEnv } from "vite";

const file = (path: string): string => new URL(path, import.meta.url).pathname;

export default defineConfig(({ mode }) => {
  const hub = loadEnv(mode, ".", "SYNCLINE_").SYNCLINE_HUB ?? "ws://127.0.0.1:4455";
  const target = hub.replace(/^ws/, "http");
  return {
    // Relative addresses work behind a proxy's path prefix.
    base: "./",
    resolve: {
      alias: {
        "@syncline/client/address": file("../clients/js/src/base/address.ts"),
        "@syncline/client/object-observe": file("../clients/js/src/object-observe.ts"),
        "@syncline/client": file("../clients/js/src/index.ts"),
      },
      // Two copies of Yjs in one page would not know each other's types.
      dedupe: ["yjs", "lib0", "y-protocols"],
    },
    build: {
      target: "es2022",
      modulePreload: { polyfill: false },
      // CodeMirror is most of the demo page.
      chunkSizeWarningLimit: 1500,
      rollupOptions: { input: [file("index.html"), file("demo.html")] },
    },
    server: {
      proxy: { "/sync": { target, ws: true }, "^/(api/|metrics$|program$)": { target } },
    },
  };
});
