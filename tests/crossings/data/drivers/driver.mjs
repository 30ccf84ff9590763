// One user's program in JavaScript. It answers the requests that driver.cpp describes.
import { inOneInstant } from "./instant.mjs";
import assert from "node:assert/strict";
import process from "node:process";
import { createInterface } from "node:readline";
import "fake-indexeddb/auto";
import { Counter, indexedDbStorage, liveText, OrderedList, SharedSet, Syncer, SynclineError, Tree, UndoHistory } from "@syncline/client";
import { fileStorage } from "@syncline/client/file-storage";
import { WebSocket } from "ws";
import * as Y from "yjs";
import { memoryStorage } from "../../../e2e/support/memory_storage.mjs";

/** The member at `path`, and the value of a write to it. */
function targetOf(object, { path, value }) {
  const view = (steps) => steps.reduce((parent, step) => parent[step], object.value);
  const stored = () => path.reduce((type, step) => type.get(step), object.data);
  return { object, parent: view(path.slice(0, -1)), key: path.at(-1), value, stored, source: () => view(value) };
}

const WRITES = {
  "assign": ({ parent, key, value }) => (parent[key] = value),
  "remove": ({ parent, key }) => (Array.isArray(parent) ? parent.splice(key, 1) : delete parent[key]),
  "map add": ({ parent, key, value }) => ((parent[key] ??= {})[value] = true),
  "map paste": ({ parent, key, source }) => (parent[key].copy = source()),
  "list add": ({ parent, key, value }) => (parent[key] ??= []).push(value),
  "inner add": ({ parent, key, value }) => (parent[key] = parent[key].map((list) => [...list, value])),
  "list paste": ({ parent, key, source }) => parent[key].push(source()),
  "list move": ({ parent, key }) => parent[key].push(parent[key].shift()),
  "list move in a transaction": (target) => target.object.transact(() => WRITES["list move"](target)),
  "throw after"({ object, value }) {
    const planned = new Error("planned");
    const body = () => {
      for (const one of value) WRITES[one.op](targetOf(object, one));
      throw planned;
    };
    assert.throws(() => object.transact(body), (error) => error === planned);
  },
  "text add"({ object, parent, key, value, stored }) {
    if (!(stored() instanceof Y.Text)) parent[key] = liveText(parent[key] ?? "");
    object.transact(() => stored().insert(stored().length, value.insert, value.attributes));
  },
  "xml add"({ object, parent, key, value, stored }) {
    parent[key] ??= new Y.XmlFragment();
    const paragraph = new Y.XmlElement("p");
    paragraph.push([new Y.XmlText(value)]);
    object.transact(() => stored().push([paragraph]));
  },
  "counter add": ({ parent, key, value }) => new Counter(parent, key).add(value),
  "set add": ({ parent, key, value }) => new SharedSet(parent, key).add(value),
  "ordered add": ({ parent, key, value }) => new OrderedList(parent, key).push(value),
  "ordered paste": ({ parent, key, source }) => new OrderedList(parent, key).insert(0, source(), "copy"),
  "ordered move": ({ parent, key, value }) => new OrderedList(parent, key).move(value, 1),
  "ordered remove": ({ parent, key, value }) => new OrderedList(parent, key).delete(value),
  "tree add": ({ parent, key, value }) => new Tree(parent, key).push(null, value),
  "tree paste": ({ parent, key, source }) => new Tree(parent, key).insert(null, 0, source(), "copy"),
  "tree move": ({ parent, key, value }) => new Tree(parent, key).move(value, null, 0),
  "tree trash": ({ parent, key, value }) => new Tree(parent, key).move(value, "trash", 0),
  "tree remove": ({ parent, key, value }) => new Tree(parent, key).delete(value),
};

const READS = {
  "read": ({ parent, key }) => (key === undefined ? parent : parent[key]),
  "text read": ({ stored }) => (typeof stored() === "string" ? [{ insert: stored() }] : stored()?.toDelta()),
  "xml read": ({ stored }) => stored()?.toArray().join(""),
  "counter read": ({ parent, key }) => new Counter(parent, key).value,
  "set read": ({ parent, key }) => [...new SharedSet(parent, key)],
  "ordered read": ({ parent, key }) => [...new OrderedList(parent, key)],
  "tree read"({ parent, key }) {
    const tree = new Tree(parent, key);
    return tree.children().map((id) => tree.at(id));
  },
};

const codeOf = ({ code, reason }) => `${code} ${reason}`;

/** One syncer, from "start" to "stop". */
const ownStorages = new Map();

/** Each makes the storage with a name. All but the file end with this process. */
const STORAGES = {
  fileStorage,
  IndexedDB: indexedDbStorage,
  "own storage": (name) => ownStorages.get(name) ?? ownStorages.set(name, memoryStorage()).get(name),
};

/** All that a storage has, as text. */
async function contentOf(storage) {
  const records = await Promise.all((await storage.keys()).map(async ([url, key]) => `${url} ${key} ${Buffer.from((await storage.read(url)).get(key))}`));
  await storage.close();
  return records.join("\n");
}

class Session {
  #copies = new Map();
  #warnings = [];
  #connectionError = "";

  constructor({ hub, identity, data, storage = "fileStorage", token, strict_lists: strictLists }) {
    console.warn = (...words) => this.#warnings.push(words.join(" "));
    this.token = token;
    this.storage = data && STORAGES[storage](data);
    this.syncer = new Syncer({ url: hub, identity, storage: this.storage, token: token === undefined ? "" : () => this.token, strictLists, WebSocket });
    this.syncer.on("state", ({ state, error }) => state === "connecting" || (this.#connectionError = error ? codeOf(error) : ""));
  }

  async perform(request) {
    const { op, url, value } = request;
    const { syncer } = this;
    const { object, history } = this.#copies.get(url) ?? {};
    switch (op) {
      case "stop": return syncer.close();
      case "connected": return syncer.state === "connected";
      case "connection error": return this.#connectionError;
      case "set token": return void (this.token = value);
      case "objects": return syncer.objects();
      case "forget": return syncer.forget(url);
      case "sign out": return syncer.signOut({ timeout: value });
      case "wipe": return syncer.wipe();
      case "stored": return contentOf(this.storage);
      case "warnings": return this.#warnings;
      case "execute": return syncer.execute(url, ...value);
      case "reports": return object.rejected.map(({ error }) => codeOf(error));
      case "create": return this.#keep(url, await syncer.create(url, value.initial, { access: value.access }));
      case "all reports": return (await syncer.rejected()).map(({ error }) => codeOf(error));
      case "open": return this.#keep(url, await syncer.open(url, value));
      case "subscribe": return this.#keep(url, await syncer.subscribe(url));
      case "set access": return syncer.setAccess(url, value);
      case "set schema": return syncer.setSchema(url, value.schema, { operations: value.operations });
      case "undo": return history.undo();
      case "redo": return history.redo();
      case "catch up":
        // The reply to a read follows the changes that the hub had before.
        await syncer.read(url, "/log");
        return object.flush();
      case "resume":
        history.endStep();
        for (const edit of object.rejected) await syncer.resume(edit);
        return null;
      case "save and die":
        for (const last of value) this.#write(last);
        await syncer.save();
        return process.kill(process.pid, "SIGKILL");
      default: return op in READS ? READS[op](targetOf(object, request)) : this.#write(request);
    }
  }

  #keep(url, object) {
    this.#copies.set(url, { object, history: new UndoHistory(object) });
  }

  #write(request) {
    const { object, history } = this.#copies.get(request.url);
    history.endStep();
    inOneInstant(() => WRITES[request.op](targetOf(object, request)));
  }
}

let session;

async function answer(request) {
  try {
    if (request.op !== "start") return { result: await session.perform(request) };
    session = new Session(request.value);
    return {};
  } catch (error) {
    return error instanceof SynclineError ? { error: error.message, code: codeOf(error) } : { error: String(error) };
  }
}

for await (const line of createInterface({ input: process.stdin })) console.log(JSON.stringify(await answer(JSON.parse(line))));
process.exit();
