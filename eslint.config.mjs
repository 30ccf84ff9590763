// ESLint's and typescript-eslint's recommended rules, for every file but those of tools/lint/exempt.txt
// and the frozen scripts of the releases.
// The rules need no type information: `npm run typecheck` runs the type checker on the sources.
import { readFileSync } from "node:fs";
import js from "@eslint/js";
import { defineConfig, globalIgnores } from "eslint/config";
import reactHooks from "eslint-plugin-react-hooks";
import globals from "globals";
import typescript from "typescript-eslint";

const exempt = readFileSync(new URL("tools/lint/exempt.txt", import.meta.url), "utf8")
  .split("\n")
  .filter((line) => line && !line.startsWith("#"));

export default defineConfig(
  globalIgnores(["**/build/", "**/dist/", "**/.next/", ".cache/", "tests/release/*/{basics,client,stored}.mjs", ...exempt]),
  js.configs.recommended,
  typescript.configs.recommended,
  { files: ["examples/**/*.{ts,tsx}"], extends: [reactHooks.configs.flat.recommended] },
  {
    files: ["clients/js/src/**/*.ts"],
    ignores: ["clients/js/src/{document,writing}/**"],
    rules: {
      "no-restricted-properties": [
        "error",
        ...["_transaction", "_transactionCleanups", "_eH", "_dEH", "_observers"].map((property) => ({
          property,
          message: "It is private to Yjs: use document/transactions.ts.",
        })),
      ],
    },
  },
  {
    // Tests run in Node, and pass functions to a browser.
    languageOptions: { globals: { ...globals.nodeBuiltin, ...globals.browser } },
    linterOptions: { reportUnusedDisableDirectives: "error" },
    rules: {
      "@typescript-eslint/no-unused-vars": ["error", { argsIgnorePattern: "^_", ignoreRestSiblings: true }],
    },
  },
);
