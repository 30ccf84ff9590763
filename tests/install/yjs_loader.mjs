// A module loader that gives every importer the Yjs in the folder $SYNCLINE_YJS.
import process from "node:process";
import { pathToFileURL } from "node:url";

const url = pathToFileURL(`${process.env.SYNCLINE_YJS}/dist/yjs.mjs`).href;

export const resolve = (specifier, context, next) => next(specifier === "yjs" ? url : specifier, context);
