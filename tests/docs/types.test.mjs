// Compiles the JavaScript blocks of GUIDES and the files in types/ with strict TypeScript.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { fileURLToPath } from "node:url";
import ts from "typescript";
import { readSteps } from "./steps.mjs";

const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
const GUIDES = ["javascript", "offline", "presence", "rejected-edits", "sign-in"];
/** In TypeScript, these blocks would need an annotation: of a function's parameter, and of a caught error. */
const UNTYPED = /function resumeOvertaken|catch \(error\)/;
const OPTIONS = {
  strict: true,
  noEmit: true,
  declaration: true,
  skipLibCheck: true,
  target: ts.ScriptTarget.ES2022,
  module: ts.ModuleKind.NodeNext,
  moduleDetection: ts.ModuleDetectionKind.Force,
  jsx: ts.JsxEmit.ReactJSX,
  types: [],
};

test("strict TypeScript accepts the JavaScript of the guides", () => {
  const steps = GUIDES.flatMap((guide) => readSteps(readFileSync(pathOf(`../../docs/guides/${guide}.md`), "utf8")));
  const blocks = steps.filter(({ language, code }) => /^[jt]sx?$/.test(language) && !UNTYPED.test(code));
  assert.ok(blocks.length > 10, "the guide has code");
  const files = new Map(blocks.map(({ code }, index) => [pathOf(`types/block_${index + 1}.tsx`), code]));
  const host = ts.createCompilerHost(OPTIONS);
  host.readFile = (name) => files.get(name) ?? ts.sys.readFile(name);
  const program = ts.createProgram([pathOf("types/context.d.ts"), pathOf("types/usage.ts"), ...files.keys()], OPTIONS, host);
  assert.equal(ts.formatDiagnosticsWithColorAndContext(ts.getPreEmitDiagnostics(program), host), "");
});
