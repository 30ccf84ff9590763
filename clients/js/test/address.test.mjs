// Canonical forms of URLs and identities: the examples of tests/unit/bus/address_test.cpp.
import assert from "node:assert/strict";
import test from "node:test";
import { identityUrl, objectUrl } from "../dist/base/address.js";

test("an object's canonical URL stays as it is", () => {
  for (const url of [
    "comm://example.org/board", "yjs://local/a/b%20c", "x+y-z.1://h:80/~_-.A", "a://[::1]/x", "a://b//", "a://b/../c/.",
  ]) {
    assert.equal(objectUrl(url), url);
  }
});

test("only scheme and domain are put in lower case", () => {
  assert.equal(objectUrl("COMM://Example.ORG/Board"), "comm://example.org/Board");
});

test("as little as possible is encoded, in upper case", () => {
  assert.equal(objectUrl("a://b/%41%2f%7e %c3%a9é:@!"), "a://b/A/~%20%C3%A9%C3%A9%3A%40%21");
  assert.equal(objectUrl("a://b/!'()*"), "a://b/%21%27%28%29%2A");
});

test("the canonical form of a canonical form is the same", () => {
  for (const url of ["a://b/%25", "a://b/%2541", "A://B/ü/%00"]) {
    assert.equal(objectUrl(objectUrl(url)), objectUrl(url));
  }
});

test("a room name stands for its yjs://local/ URL", () => {
  assert.equal(objectUrl("c:/notes"), "yjs://local/c%3A/notes");
  assert.equal(objectUrl("my room"), "yjs://local/my%20room");
  assert.equal(objectUrl("team/100%?(a):/b"), "yjs://local/team/100%25%3F%28a%29%3A/b");
});

test("an error says what is wrong with a URL", () => {
  for (const [url, why] of [
    ["", "empty"],
    ["é".repeat(513), "too long"],
    [undefined, "no scheme"],
    ["comm:/board", 'no "://"'],
    ["a:///y", "no domain"],
    ["a://x", "no path"],
    ["a://x/", "no path"],
    ["a://u@x/y", "its domain"],
    ["a://x/y?z", "query"],
    ["a://x/y#z", "fragment"],
    ["a://x/%4", "hexadecimal"],
    ["a://x/%ff", "UTF-8"],
    ["a://x/\ud800", "UTF-8"],
    [`a://x/${"y".repeat(5000)}`, "longer"],
  ]) {
    assert.throws(
      () => objectUrl(url),
      ({ code, reason, message }) => code === 400 && reason === "malformed" && message.includes(why),
      `${url}`,
    );
  }
  assert.throws(() => objectUrl("a://x"), {
    message: 'invalid object URL "a://x": it has no path after the domain; expected SCHEME://DOMAIN/PATH',
  });
});

test("an identity is a hyperty URL that looks like nobody else's", () => {
  assert.equal(identityUrl("Hyperty://Example.org/alice b"), "hyperty://example.org/alice%20b");
  assert.equal(identityUrl("hyperty://x/team/alice.b"), "hyperty://x/team/alice.b");
  for (const odd of [
    "comm://example.org/alice", "alice", "hyperty://x/./alice", "hyperty://x/alice/", "hyperty://x//alice",
    "hyperty://x/b/../alice", "hyperty://x/%2E/alice", "hyperty://x/alice%2F", "hyperty://x/.", "hyperty://x/..",
  ]) {
    assert.throws(() => identityUrl(odd), { code: 400, message: /invalid identity/ }, odd);
  }
});
