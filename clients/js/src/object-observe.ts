// @syncline/client/object-observe: importing it installs ES7's Object.observe and Array.observe.
import {
  deliverChangeRecords,
  getNotifier,
  observe,
  observeArray,
  unobserve,
} from "./view/observe/api.js";

export { observable } from "./view/observe/observable.js";
export { deliverChangeRecords, getNotifier, observe, observeArray, unobserve };
export type { Notifier, ObserveOptions } from "./view/observe/api.js";
export type { ChangeRecord, ObserverCallback } from "./view/observe/records.js";

declare global {
  interface ObjectConstructor {
    observe: typeof observe;
    unobserve: typeof unobserve;
    getNotifier: typeof getNotifier;
    deliverChangeRecords: typeof deliverChangeRecords;
  }
  interface ArrayConstructor {
    observe: typeof observeArray;
    unobserve: typeof unobserve;
  }
}

/** Replaces an earlier polyfill too, since that could only poll a view. */
function install(holder: object, functions: object): void {
  for (const [name, value] of Object.entries(functions)) {
    Object.defineProperty(holder, name, { value, writable: true, configurable: true });
  }
}

install(Object, { observe, unobserve, getNotifier, deliverChangeRecords });
install(Array, { observe: observeArray, unobserve });
