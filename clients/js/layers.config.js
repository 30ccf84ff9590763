// @ts-check
// The layers of src/, as rules for dependency-cruiser. docs/internals/javascript-client.md has their jobs.
import { readFileSync } from "node:fs";

/** Lowest first. A layer may import only earlier ones. That includes imports of types. */
const LAYERS = [
  "base",
  "protocol",
  "document",
  "query",
  "writing",
  "view",
  "queue",
  "rejected",
  "recovery",
  "storage",
  "replica",
  "client",
  "collections",
  "undo",
  "editors",
  "input",
  "bindings",
  "commonjs",
];

const manifest = JSON.parse(readFileSync(new URL("package.json", import.meta.url), "utf8"));
const entryPoints = Object.keys(manifest.exports).map((name) => name.slice(2) || "index");

/** @param {string[]} layers */
const inside = (layers) => `^src/(${layers.join("|")})/`;

/** @type {import("dependency-cruiser").IForbiddenRuleType[]} */
const rules = [
  ...LAYERS.map((layer, at) => ({
    name: "upward-import",
    from: { path: inside([layer]) },
    to: { pathNot: inside(LAYERS.slice(0, at + 1)) },
  })),
  {
    // Synchronization must also work for a document that only a Yjs editor writes.
    name: "sync-imports-view",
    from: { path: inside(LAYERS.slice(LAYERS.indexOf("queue"), LAYERS.indexOf("client"))) },
    to: { path: inside(["view"]) },
  },
  {
    name: "run-time-cycle",
    from: {},
    to: { circular: true, viaOnly: { dependencyTypesNot: ["type-only"] } },
  },
  {
    // The parts of a syncer are made one after another.
    name: "cycle-of-types-in-client",
    from: { path: inside(["client"]) },
    to: { circular: true },
  },
  {
    name: "file-outside-the-layers",
    from: {},
    to: { pathNot: [inside(LAYERS), `^src/(${entryPoints.join("|")})[.]ts$`] },
  },
];

export default {
  forbidden: rules.map((rule) => ({ ...rule, severity: "error" })),
  options: { includeOnly: "^src/", tsPreCompilationDeps: true },
};
