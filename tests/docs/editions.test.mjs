// Checks that each sample that makes a syncer names an edition. Run it in the repository's root.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import test from "node:test";
import { marked } from "marked";

/** Stands directly above a block that shows the behaviour without an edition. */
const OLDER = /<!--\s*without an edition\s*-->/;

/** Each matches up to the bracket that opens a syncer's arguments. */
const CONSTRUCTIONS = [
  /\b(?:Async|offline)?Syncer\s*[({]/g,
  /\bSyncer(?:>| \w+)\s*[({]/g,
  /\b(?:offlineOptions|syncline_new)\(/g,
];
const PROVIDER = /<SyncerProvider\b(?:=>|[^>])*>/g;
const EDITION = /\bedition\\?"?\s*[:=]\s*\{?[1-9]/;

/** The text from the bracket at `start` to the one that closes it. */
function bracketed(code, start) {
  let [end, depth] = [start, 0];
  do depth += "({".includes(code[end]) - ")}".includes(code[end]);
  while (++end < code.length && depth > 0);
  return code.slice(start, end);
}

/** Whether `given` names an edition, or passes a variable for which the page has set one. */
function namesEdition(given, earlier) {
  const variable = /^[({<]\W*(?:SyncerProvider\W+)?(\w+)\s*[,)}]/.exec(given)?.[1];
  const assignments = variable ? earlier.matchAll(new RegExp(`\\b${variable}\\b(?:\\.edition =| = |\\{)[^;]*?(?:;|\n\n)`, "g")) : [];
  return [given, ...Array.from(assignments, ([text]) => text)].some((text) => EDITION.test(text));
}

/** Returns the arguments of each syncer in the page's code blocks, and whether they are in order. */
function syncersIn(markdown) {
  const syncers = [];
  let [earlier, isOlder] = ["", false];
  marked.walkTokens(marked.lexer(markdown), ({ type, text }) => {
    if (type === "code") {
      earlier += `${text}\n\n`;
      const calls = CONSTRUCTIONS.flatMap((form) => [...text.matchAll(form)]);
      const all = [...calls.map((call) => bracketed(text, call.index + call[0].length - 1)), ...(text.match(PROVIDER) ?? [])];
      syncers.push(...all.map((given) => ({ given, isInOrder: isOlder || namesEdition(given, earlier) })));
    }
    if (type !== "space") isOlder = type === "html" && (isOlder || OLDER.test(text));
  });
  return syncers;
}

const block = (code) => `\`\`\`\n${code}\n\`\`\`\n\n`;
const verdicts = (markdown) => syncersIn(markdown).map(({ isInOrder }) => isInOrder);

test("each sample in the manual and the READMEs gives its syncer an edition", () => {
  // Earlier releases and the changelog show programs without one.
  const pages = execFileSync("git", ["ls-files", "*.md", ":!CHANGELOG.md", ":!tests/release"], { encoding: "utf8" }).trim().split("\n");
  const syncers = pages.flatMap((page) => syncersIn(readFileSync(page, "utf8")).map((syncer) => ({ page, ...syncer })));
  assert.ok(syncers.length >= 30, `found only ${syncers.length} syncers: update CONSTRUCTIONS`);
  const missing = syncers.filter(({ isInOrder }) => !isInOrder).map(({ page, given }) => `${page}: ${given}`);
  assert.deepEqual(missing, [], "add edition 1, or put <!-- without an edition --> above the block");
});

test("it finds a syncer without an edition in each language", () => {
  const samples = [
    ["new Syncer({ url, token: () => get()@ })", ", edition: 1"],
    ["offlineSyncer(@)", "{ edition: 1 }"],
    ["<SyncerProvider token={() => get()}@>", " edition={1}"],
    ["syncline::Syncer alice{{.hub = hub@}};", ",\n .edition = 1"],
    ["std::make_unique<syncline::Syncer>(syncline::SyncerOptions{@});", ".edition = 1"],
    ["@\nsyncline::Syncer alice{options};", "options.edition = 1;"],
    ["syncline.AsyncSyncer(hub=hub@)", ", edition=1"],
    ['options = {"hub": hub@}\n\nsyncline.Syncer(**options)', ', "edition": 1'],
    ['syncline_new(JSON({"hub": "h"@}), NULL, &syncer, &out);', ', "edition": 1'],
    ['const char* options = "{@}";\nsyncline_new(options, NULL, &syncer, &out);', '\\"edition\\":1'],
  ];
  for (const [code, edition] of samples) {
    assert.deepEqual(verdicts(block(code.replace("@", edition))), [true], code);
    assert.deepEqual(verdicts(block(code.replace("@", ""))), [false], code);
  }
});

test("each syncer counts by itself, and the marker covers one block", () => {
  assert.deepEqual(verdicts(block("new Syncer({ edition: 1 });\nnew Syncer({ url });")), [true, false]);
  const older = block("new Syncer({ url })");
  assert.deepEqual(verdicts(`<!-- without an edition -->\n<!-- test: fragment -->\n${older}${older}`), [true, false]);
});
