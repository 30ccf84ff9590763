// Checks the manual's index, the length of its guides, and its table of errors. Run it in the repository's root.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import test from "node:test";

const SOURCES = ["src", "apps", "clients/c", "clients/js/src", "clients/python/native"];

/** The most words that a guide may have, including its code. */
const GUIDE_WORDS_MAX = 2500;

/** Reasons that the storage, NATS and Scuttlebutt layers use internally. */
const INTERNAL_REASONS = new Set(["corrupt", "hung_up", "invalid_certificate", "unknown_method"]);

/** Matches a code and its reason. An error with only one further argument has a message and no reason. */
const ERROR_FORMS = [
  /[({]\s*Code::(k\w+),\s*(?:std::string\()?(?:\w+::)?("[a-z_]+"|k\w+)\)?,/g,
  /\.code = Code::(k\w+)[,;]\s*\w*\.reason = (?:\w+::)?("[a-z_]+"|k\w+)/g,
  /SynclineError\(\s*(\d+),\s*("[a-z_]+")/g,
];

const read = (file) => readFileSync(file, "utf8");

function filesBelow(directory) {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    return entry.isDirectory() ? filesBelow(path) : [path];
  });
}

/** Returns the errors whose code and reason are literals or named constants. */
function errorsInSource() {
  const files = SOURCES.flatMap(filesBelow).filter((file) => /\.([ch]pp|ts)$/.test(file));
  const source = files.map(read).join("\n");
  const constants = new Map([...source.matchAll(/ (k\w+) = "([a-z_]+)";/g)].map(([, name, word]) => [name, word]));
  return ERROR_FORMS.flatMap((form) => [...source.matchAll(form)]).map(([, code, reason]) => ({
    code,
    reason: constants.get(reason) ?? reason.replaceAll('"', ""),
  }));
}

test("the manual's index links every guide and reference", () => {
  const index = read("docs/README.md");
  const pages = ["docs/guides", "docs/reference"].flatMap(filesBelow).filter((file) => file.endsWith(".md"));
  const missing = pages.filter((file) => !index.includes(`](${relative("docs", file)})`));
  assert.deepEqual(missing, []);
});

test(`each guide has at most ${GUIDE_WORDS_MAX} words`, () => {
  const tooLong = filesBelow("docs/guides")
    .filter((file) => file.endsWith(".md"))
    .map((file) => ({ file, words: read(file).match(/\S+/g)?.length ?? 0 }))
    .filter(({ words }) => words > GUIDE_WORDS_MAX);
  assert.deepEqual(tooLong, [], "move exceptions to the reference, with an example; do not compress sentences");
});

test("errors.md lists each reason under its code", () => {
  const sections = read("docs/reference/errors.md").split(/^#+ /m);
  const isListed = ({ code, reason }) =>
    sections.some((section) => section.split("\n")[0].includes(code) && section.includes(`\n| \`${reason}\` |`));

  const errors = errorsInSource().filter(({ reason }) => !INTERNAL_REASONS.has(reason));
  assert.ok(errors.length > 100, `found only ${errors.length} errors in the source: update ERROR_FORMS`);
  const missing = errors.filter((error) => !isListed(error)).map(({ code, reason }) => `${code} ${reason}`);
  assert.deepEqual([...new Set(missing)], []);
});
