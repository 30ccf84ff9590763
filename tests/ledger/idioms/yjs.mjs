// The ways in which a stock Yjs client writes. `stored` is the node's Yjs type.
import { isInvalid, toYjs } from "../board.mjs";
import { atOnce, only } from "./idiom.mjs";

const isShapes = ({ path }) => path[0] === "shapes";
/** It is not told of a rejection, so it writes only what the hub accepts. */
const isSafe = ({ guarded, next, element }) => !guarded && ![next, element, element?.name].some((value) => typeof value === "string" && isInvalid(value));
const isOrdinary = (edit) => isSafe(edit) && !isShapes(edit);

const insert = only(isOrdinary, ({ stored, layout, index, element }) => stored.insert(index, [toYjs(layout.of, element)]));
/** A stock client does not mark a creation or a replacement as tentative (decision 0075). */
const create = atOnce(({ parent, key, layout, next }) => parent.set(key, toYjs(layout, next)));

export const IDIOMS = {
  set: { "Y.Map.set": only(isOrdinary, ({ parent, key, next }) => parent.set(key, next)) },
  "set and move shape": { "YKeyValue.set": ({ shapes, element }) => shapes.set(element.key, element.val) },
  "set cell": {
    "delete and insert": atOnce(only(({ place }) => place === "cells", ({ stored, index, element }) => {
      stored.insert(index + 1, [element]);
      stored.delete(index);
    })),
  },
  append: { "Y.Array.insert": insert, "YKeyValue.set": only(isShapes, ({ shapes, element }) => shapes.set(element.key, element.val)) },
  insert: { "Y.Array.insert": insert },
  remove: {
    "Y.Array.delete": only(isOrdinary, ({ stored, index }) => stored.delete(index)),
    "YKeyValue.delete": only(isShapes, ({ shapes, stored, index }) => shapes.delete(stored.get(index).key)),
  },
  put: { "Y.Map.set": ({ stored, name }) => stored.set(name, name) },
  delete: { "Y.Map.delete": ({ stored, name }) => stored.delete(name) },
  type: { "Y.Text.insert": ({ stored, index, letter }) => stored.insert(index, letter) },
  erase: { "Y.Text.delete": ({ stored, index }) => stored.delete(index, 1) },
  "create list": { "Y.Map.set": create },
  "create map": { "Y.Map.set": create },
  "create text": { "Y.Map.set": create },
};
