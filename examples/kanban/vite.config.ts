import { defineConfig } from "vite";

// A linked @syncline/client would otherwise bring its own copies, and neither library works with two.
export default defineConfig({ resolve: { dedupe: ["react", "yjs"] } });
