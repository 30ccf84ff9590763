import react from "@vitejs/plugin-react";
import { defineConfig } from "vite";

export default defineConfig({
  // The React Compiler is optional. With this threshold, a component that it would skip fails the build.
  plugins: [react({ include: /\.tsx?$/, babel: { plugins: [["babel-plugin-react-compiler", { panicThreshold: "all_errors" }]] } })],
  // A linked @syncline/client would otherwise bring its own copies, and neither library works with two.
  resolve: { dedupe: ["react", "yjs"] },
});
