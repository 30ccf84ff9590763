import { defineConfig } from "vite";

export default defineConfig({
  // A linked @syncline/client would otherwise bring its own copies, and neither library works with two.
  resolve: { dedupe: ["react", "yjs"] },
});
