// The names of all operations that a hub accepts, read from where they are defined.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { parse } from "yaml";

const read = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

function all(text, pattern) {
  const found = [...text.matchAll(pattern)].map((match) => match[1]);
  assert.ok(found.length > 0, `nothing matches ${pattern}`);
  return found;
}

const routes = Object.entries(parse(read("docs/reference/openapi.yaml")).paths).flatMap(([path, item]) =>
  ["get", "put", "post", "patch", "delete"].filter((method) => item[method]).map((method) => `${method.toUpperCase()} ${path}`));

// Any type that the reference does not mark as the room's needs a row, also an undocumented one.
const protocol = read("docs/reference/protocol.md");
const fromRoom = all(protocol, /^ ?\d+ ← (\w+)/gm);
const types = new Set([...all(protocol, /^ ?\d+ [→↔] (\w+)/gm), ...all(read("clients/js/src/protocol/codec.ts"), /^ {2}(\w+): \[\s*\d+,/gm)]);

const ops = {
  file: all(read("src/bus/files.hpp"), /const char\* k\w+ = "(\w+)"/g),
  maintain: all(read("src/bus/maintenance.hpp"), /const char\* k\w+ = "(\w+)"/g),
  history: all(/kOps\{[^}]*/.exec(read("src/room/history/query.cpp"))[0], /"(\w+)"/g),
  inspect: all(read("src/room/inspection.cpp"), /request\.op [=!]= "(\w+)"/g),
};
const messages = [...types].filter((type) => !fromRoom.includes(type)).flatMap((type) => ops[type]?.map((op) => `${type} ${op}`) ?? type);

export const OPERATIONS = [...routes, ...messages];
