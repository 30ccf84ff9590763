// Runs the JavaScript of docs/guides/presence.md as Alice's page, with Bob as a second user.
//
//     node tests/docs/presence.test.mjs build/release/syncline
import { readFileSync } from "node:fs";
import test from "node:test";
import { freePorts } from "../e2e/support/free_ports.mjs";
import { Reader } from "./reader.mjs";
import { readSteps } from "./steps.mjs";

const BEFORE = `
import { Syncer } from "@syncline/client";

const connect = (name) => new Syncer({ url: process.env.SYNCLINE_HUB, identity: "hyperty://example.org/" + name });
const [syncer, bob] = [connect("alice"), connect("bob")];
const object = await syncer.open("board", { schema: { additionalProperties: false } });
const bobs = await bob.subscribe("board");
bobs.on("event", ({ name, value }) => console.log("Bob receives", name, value));
bobs.awareness.on("change", () => bobs.awareness.getStates().forEach((state) => console.log("Bob sees", state)));

const listeners = {};
const addEventListener = (name, listener) => (listeners[name] = listener);
const drawCursors = (states) => console.log("Alice draws", states);
`;

const AFTER = `
object.value.invalid = true; // the rejection rebuilds the copy
await object.flush().catch(() => {});
await syncer.read("board"); // the hub has the handler again
listeners.pointermove({ x: 3, y: 4 });
bobs.awareness.setLocalState({ name: "Bob" });
await bob.sendEvent("board", "pong", await bob.execute("board", "double", 4));
`;

const EXPECTED = [
  "Alice draws [ { name: 'Bob' } ]",
  "Bob sees { name: 'Alice', cursor: { x: 3, y: 4 } }",
  "Bob receives ping { urgent: true }",
  "42",
  "hyperty://example.org/bob pong 8",
];

test("the guide's cursors, events and methods reach another user, also after a rebuild", async (t) => {
  const blocks = readSteps(readFileSync("docs/guides/presence.md", "utf8")).filter(({ language }) => language === "js");
  const program = [BEFORE, ...blocks.map(({ code }) => code), AFTER].join("\n");

  const [hubPort, vitePort] = await freePorts(2);
  const reader = new Reader({ hubPort, vitePort });
  t.after(() => reader.close());
  await reader.hub();
  await reader.background({ language: "js", code: program, argument: "" });
  for (const line of EXPECTED) await reader.output({ code: line });
});
