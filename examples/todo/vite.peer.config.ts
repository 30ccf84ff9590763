import { fileURLToPath } from "node:url";
import { mergeConfig } from "vite";
import config from "./vite.config";

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

export default mergeConfig(config, {
  // An application installs the package, and needs `optimizeDeps: { exclude: ["@syncline/peer"] }` in place of this.
  resolve: { alias: { "@syncline/peer": pathOf("../../build/browser-peer") } },
  build: { rollupOptions: { input: pathOf("peer.html") } },
});
