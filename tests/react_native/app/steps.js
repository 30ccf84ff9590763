// What the tests call in Hermes. Parameters and results are JSON.
/* global require */
import { Syncer, UndoHistory } from "@syncline/client";
import { sqliteStorage } from "@syncline/client/sqlite-storage";
import { openDatabaseSync } from "expo-sqlite";
import { createElement } from "react";
import { create } from "react-test-renderer";
import { sorted as inOrder } from "./node_modules/@syncline/client/dist/query/order";
import { fold } from "./node_modules/@syncline/client/dist/query/folding";
import { addPhoto, Photo } from "./Photo";

let syncer, object, history, list, screen;
const reasons = [];
const bytesOf = (size) => new Uint8Array(size).map((_, at) => at % 251);

export const lacks = () => ["Buffer", "crypto", "document", "TextDecoder"].filter((name) => !(name in globalThis));
export const folded = (texts) => texts.map(fold);
export const sorted = (order, entries) => inOrder(entries, order).map(({ url }) => url);

// ---- The guide's app

export async function showApp() {
  // Loading these connects to the guide's hub.
  /* eslint-disable @typescript-eslint/no-require-imports */
  ({ syncer } = require("./syncer"));
  screen = create(createElement(require("./App").default));
  /* eslint-enable @typescript-eslint/no-require-imports */
}

const viewsOf = (type) => (screen.toJSON() ? screen.root.findAllByType(type) : []);
export const texts = () => viewsOf("Text").map(({ props }) => props.children);
export const press = (text) => void viewsOf("Text").find(({ props }) => props.children === text).props.onPress();
export const type = (text) => viewsOf("TextInput")[0].props.onChangeText(text);
export const typed = () => viewsOf("TextInput")[0].props.value;
export const submit = () => viewsOf("TextInput")[0].props.onSubmitEditing();

export const takePhoto = (size) => addPhoto(object, bytesOf(size));
export const showPhoto = () => void (screen = create(createElement(Photo, { object })));
export const photo = () => viewsOf("Image")[0]?.props.source.uri ?? "";

// ---- A syncer of the test's own

export function start(options) {
  syncer = new Syncer({ storage: sqliteStorage(openDatabaseSync()), ...options });
  syncer.on("rejected", ({ error }) => reasons.push(error.reason));
}

export const state = () => ({ state: syncer.state, ...syncer.syncStatus });
export const call = async (method, ...parameters) => syncer[method](...parameters);

export async function open(url, options) {
  object = await (options ? syncer.open(url, options) : syncer.subscribe(url));
  history = new UndoHistory(object);
}

export const value = () => object.toJSON();
export const undo = () => history.undo();

const EDITS = {
  set: (board, key, content) => (board[key] = content),
  push: (board, key, element) => board[key].push(element),
  shift: (board, key) => board[key].shift(),
  tick: (board, at) => (board.cards[at].done = true),
};
export const edit = (name, ...parameters) => void EDITS[name](object.value, ...parameters);

/** Saves one numbered item after another, for ever. */
export function keepSaving(prefix) {
  void (async () => {
    for (let n = 0; ; n++) {
      object.value.items.push(`${prefix}${n}`);
      await syncer.save();
      await globalThis.askHost("saved", { item: `${prefix}${n}` });
    }
  })();
}

export const rejections = () => reasons;

export async function resume() {
  for (const each of await syncer.rejected()) await syncer.resume(each);
}

export const watch = async (glob, options) => void (list = await syncer.watchList(glob, options));
export const entries = () => ({ titles: list.entries.map((entry) => entry.value.title), kept: list.kept, confirmed: list.confirmed });

// ---- Files

export const upload = (size) => object.upload(bytesOf(size).buffer, { type: "image/png" });
export const fileUrl = (file) => object.fileUrl(file);
export const download = (file) => object.download(file);
export const uploadBlob = () => object.upload(new Blob(["text"]));
export const rejectedFile = async (method) => syncer[method]((await syncer.rejected()).find(({ kind }) => kind === "file"));

export function cancelUpload(size) {
  const controller = new AbortController();
  return object.upload(bytesOf(size), { signal: controller.signal, onProgress: () => controller.abort() });
}
