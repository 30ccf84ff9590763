// Linking Syncline disturbs nothing: its libraries define no symbol that a program or another library may have.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { install } from "../e2e/support/installed.mjs";
import { symbols } from "./public_api.mjs";

const prefix = install();
const libdir = join(prefix, "lib");
const archives = readdirSync(libdir).filter((name) => name.endsWith(".a")).map((name) => join(libdir, name));
const mangled = (kinds) => [...symbols(["--extern-only", "--no-demangle", ...archives], kinds)];

test("every strong symbol of the static libraries is in one of our namespaces", () => {
  const strong = mangled(/[^uVW]/);
  assert.ok(strong.length > 1000);
  // Since Boost 1.91, Asio's C functions have our name after the prefix asio_.
  assert.deepEqual(strong.filter((name) => !/^(asio_|_Z[A-Z]*(hn\d+_)?N[KRO]*\d+)?syncline/.test(name)), []);
});

test("no symbol, even a weak one, has the name that it has in a program's own Boost", () => {
  const shared = mangled(/./).filter((name) => /(^|\d)boost/.test(name) && !name.includes("syncline"));
  assert.deepEqual(shared, [], "rename these in cmake/private_boost.cmake");
});

test("libsyncline-c exports the functions of its header and nothing else", () => {
  const header = readFileSync(join(prefix, "include/syncline.h"), "utf8");
  const declared = new Set(header.match(/\bsyncline_\w+(?=\()/g));
  assert.deepEqual(symbols(["--dynamic", join(libdir, "libsyncline-c.so")], /./), declared);
});
