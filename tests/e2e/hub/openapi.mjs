// Holds docs/reference/openapi.yaml against a hub. The hub's errors list the actions, methods, query parameters and
// body fields that it accepts, so the comparison goes both ways.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import test from "node:test";
import schemas from "@apidevtools/openapi-schemas";
import Ajv from "ajv/dist/2020.js";
import { parse } from "yaml";
import * as Y from "yjs";
import { writeTemporary } from "../support/identity_provider.mjs";
import { startHub, syncer, unique, within } from "../support/support.mjs";

const source = parse(readFileSync("docs/reference/openapi.yaml", "utf8"));
const OBJECTS = "/api/v1/objects";
const METHODS = ["get", "put", "post", "delete", "patch"];
const ALICE = "hyperty://example.org/alice";

/** Inlines references, and closes object schemas, so that an undocumented field is an error. */
function resolve(node) {
  if (Array.isArray(node)) return node.map(resolve);
  if (typeof node !== "object" || node === null) return node;
  if (node.$ref) return resolve(node.$ref.split("/").slice(1).reduce((parent, key) => parent[key], source));
  const resolved = Object.fromEntries(Object.entries(node).map(([key, value]) => [key, resolve(value)]));
  return node.properties ? { additionalProperties: false, ...resolved } : resolved;
}

const api = resolve(source);
const operations = Object.entries(api.paths).flatMap(([path, item]) =>
  METHODS.filter((method) => item[method]).map((method) => ({
    ...item[method],
    path,
    method: method.toUpperCase(),
    parameters: [...(item.parameters ?? []), ...(item[method].parameters ?? [])],
  })),
);

function validate(schema, value) {
  const ajv = new Ajv({ strict: false, validateFormats: false });
  assert.ok(ajv.validate(schema, value), `${JSON.stringify(ajv.errors)} in ${JSON.stringify(value).slice(0, 2000)}`);
}

const receiver = createServer().listen(0, "127.0.0.1").unref();
await once(receiver, "listening");
const webhook = { url: `http://127.0.0.1:${receiver.address().port}/`, secret: `whsec_${"A".repeat(32)}`, objects: "hooked" };
const tenants = { pattern: "*/**", limits: { objects: 10, written_bytes: { limit: 10_000, seconds: 1 } }, overrides: { "(outside)": { objects: null, written_bytes: null } } };
const hub = await startHub({ more: ["--config", writeTemporary({ history: ["**"], webhooks: [webhook], tenants })] });
const alice = syncer(hub, "alice");
await alice.create("acme/plan", {});
test.after(() => {
  alice.close();
  return hub.stop();
});

function send(method, path, body, query = {}, headers = {}) {
  const search = new URLSearchParams({ identity: ALICE, ...query });
  return fetch(`http://127.0.0.1:${hub.port}${path}?${search}`, { method, body, headers });
}

/** Returns the names that an error of the form "...: expected one of a, b" lists. */
async function expected(response) {
  const { message } = (await response.json()).error;
  return (/expected one of (.*)$/.exec(message) ?? assert.fail(message))[1].split(", ").sort();
}

const distinct = (names) => [...new Set(names)].sort();
const actionOf = ({ path }) => path.split("/").slice(0, 6).join("/");

/** `values` has the path parameters that cannot have a fixed example. */
function examplePath({ path, parameters }, values) {
  const example = (name) => values[name] ?? parameters.find((one) => one.name === name).example;
  return path.replace(/\{(\w+)\}/g, (_, name) => encodeURIComponent(example(name)));
}

test("the document is valid OpenAPI 3.1", () => {
  // Ajv resolves this dynamic reference to the wrong schema.
  const schema = JSON.stringify(schemas.openapiV31).replaceAll('"$dynamicRef":"#meta"', '"$ref":"#/$defs/schema"');
  validate(JSON.parse(schema), source);
  assert.equal(distinct(operations.map(({ operationId }) => operationId)).length, operations.length);
});

/** Yields each object in `node`, with its path. */
function* objectsIn(node, path = "") {
  if (typeof node !== "object" || node === null) return;
  yield [node, path];
  for (const [key, value] of Object.entries(node)) yield* objectsIn(value, `${path}/${key}`);
}

// generated_clients.mjs runs the generator itself, which takes too long for every change.
test("it avoids what breaks the clients of openapi-generator", () => {
  const tags = new Set(operations.flatMap((one) => one.tags ?? ["default"]));
  for (const { post } of Object.values(api.webhooks))
    assert.ok(post.tags?.length > 0 && !post.tags.some((tag) => tags.has(tag)), "a webhook needs a tag of its own");
  for (const [node, path] of objectsIn(source))
    if ([node.type].flat().includes("integer")) assert.equal(node.format, "int64", `${path} would get 32 bits`);
  for (const { operationId, parameters, requestBody } of operations) {
    for (const { name, schema } of parameters)
      assert.ok(["string", "integer", "boolean"].includes(schema.type), `${name} of ${operationId} needs one scalar type`);
    assert.doesNotMatch(Object.keys(requestBody?.content ?? {})[0] ?? "", /\*/, `${operationId} needs a concrete first type`);
  }
});

test("it has exactly the hub's routes", async () => {
  const actions = await expected(await send("GET", `${OBJECTS}/room/unknown`));
  const { message } = (await (await send("GET", "/unknown")).json()).error;
  const endpoints = message.split("expected ")[1].split(/, | or /);
  const websocketsAndPages = ["/sync", "/y/ROOM", "/hocuspocus", "/"];
  const paths = [
    ...endpoints.filter((path) => !websocketsAndPages.includes(path)),
    "/api/v1/tenants/{tenant}",
    `${OBJECTS}/{object}`,
    ...actions.map((action) => `${OBJECTS}/{object}/${action}`),
  ];
  const served = [];
  for (const path of paths) {
    const allowed = (await send("PURGE", path.replace("{object}", "room"))).headers.get("Allow").split(", ");
    served.push(...allowed.filter((method) => method !== "HEAD").map((method) => `${method} ${path}`));
  }
  assert.deepEqual(distinct(operations.map((one) => `${one.method} ${actionOf(one)}`)), served.sort());
});

test("it has exactly the hub's query parameters", async () => {
  const parameters = [...operations.flatMap((one) => one.parameters), ...Object.values(api.components.securitySchemes)];
  const names = distinct(parameters.filter((one) => one.in === "query").map((one) => one.name));
  assert.deepEqual(names, await expected(await send("GET", OBJECTS, undefined, { unknown: "" })));
});

test("it has exactly the hub's body fields", async () => {
  const fieldsOf = (operation) => operation.requestBody?.content["application/json"]?.schema.properties;
  for (const operation of operations.filter(fieldsOf)) {
    const response = await send(operation.method, examplePath(operation, { object: "room" }), '{"unknown":1}');
    assert.deepEqual(Object.keys(fieldsOf(operation)).sort(), await expected(response), operation.operationId);
  }
});

async function checkResponse(response, documented) {
  assert.ok(documented, `undocumented status ${response.status}: ${await response.clone().text()}`);
  if (!documented.content) return assert.equal(await response.text(), "");
  const type = response.headers.get("Content-Type").split(";")[0];
  if (documented.content["*/*"]) return void (await response.arrayBuffer());
  assert.ok(documented.content[type], `undocumented type ${type}`);
  if (type === "application/json") validate(documented.content[type].schema, await response.json());
}

/** Returns a body and its headers for each JSON media type, or else one request. */
function exampleRequests({ requestBody }) {
  const types = Object.entries(requestBody?.content ?? {}).filter(([type]) => type.endsWith("json"));
  if (types.length === 0) return [{ body: requestBody && Y.encodeStateAsUpdate(new Y.Doc()) }];
  return types.map(([type, media]) => {
    validate(media.schema, media.example);
    return { body: JSON.stringify(media.example), headers: { "Content-Type": type } };
  });
}

for (const operation of operations) {
  test(`the example of ${operation.operationId} gets the documented response`, async () => {
    const url = unique();
    const object = await alice.create(url, { title: "Plan" });
    object.handle("execute:add", ({ value: [a, b] }) => a + b);
    const { file } = await object.upload(new Blob(["timber"], { type: "text/plain" }));
    await alice.flush();
    const examples = operation.parameters.filter((one) => one.in === "query" && "example" in one);
    const query = Object.fromEntries(examples.map((one) => [one.name, one.example]));
    for (const { body, headers } of exampleRequests(operation)) {
      const response = await send(operation.method, examplePath(operation, { object: url, id: file }), body, query, headers);
      assert.notEqual(response.status, 415);
      await checkResponse(response, operation.responses[response.status]);
    }
  });
}

test("it has exactly the hub's types of patches", async () => {
  const response = await send("PATCH", `${OBJECTS}/room/data`, "{}");
  assert.equal(response.status, 415);
  assert.deepEqual(Object.keys(api.components.requestBodies.Patch.content).sort(), await expected(response));
});

test("a file's responses have the documented statuses and headers", async () => {
  const { url } = await alice.create(unique(), {});
  const check = async (operationId, response, status) => {
    assert.equal(response.status, status);
    const documented = operations.find((one) => one.operationId === operationId).responses[status];
    await checkResponse(response, documented);
    const headers = status < 400 ? Object.keys(documented.headers ?? {}) : [];
    assert.deepEqual(headers.filter((name) => !response.headers.has(name)), []);
  };
  const upload = await send("POST", `${OBJECTS}/${encodeURIComponent(url)}/files`, "timber");
  await check("uploadFile", upload, 201);
  const download = (headers) => send("GET", upload.headers.get("Location"), undefined, {}, headers);
  await check("downloadFile", await download({}), 200);
  await check("downloadFile", await download({ Range: "bytes=1-2" }), 206);
  await check("downloadFile", await download({ "If-None-Match": upload.headers.get("ETag") }), 304);
  await check("downloadFile", await download({ Range: "bytes=6-" }), 416);
});

test("an error has the documented form", async () => {
  const response = await send("GET", `${OBJECTS}/missing/data`);
  assert.equal(response.status, 404);
  await checkResponse(response, api.components.responses.Error);
});

test("a webhook has the documented form", async () => {
  const delivery = once(receiver, "request");
  await send("POST", OBJECTS, '{"url":"hooked"}');
  const [request, response] = await within(delivery, "webhook");
  const { parameters, requestBody } = api.webhooks.objectEvent.post;
  validate(requestBody.content["application/json"].schema, await json(request));
  response.writeHead(204, { Connection: "close" }).end();
  const headers = Object.keys(request.headers).filter((name) => name.startsWith("webhook-"));
  assert.deepEqual(parameters.map(({ name }) => name).sort(), headers.sort());
});
