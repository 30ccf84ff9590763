// A browser tab with the JavaScript client. Tabs of one user share a Disk.
import { createRequire } from "node:module";
import { Syncer } from "@syncline/client";
import { useUndo } from "@syncline/client/react";
import { nodeOf } from "../../../clients/js/dist/view/node.js";
import { IDIOMS } from "../idioms/javascript.mjs";
import { userOf } from "../model.mjs";
import { AwarenessWatcher } from "../presence.mjs";
import { clock, turn } from "../world/clock.mjs";
import { Link } from "../world/link.mjs";
import { HUB_URL, socketClass } from "../world/socket.mjs";

// The hook must get the copy of React that the client uses.
const require = createRequire(new URL("../../../clients/js/package.json", import.meta.url));
const { createElement } = require("react");
const { act, create } = require("react-test-renderer");

const describe = ({ writes }) => writes.map(({ type, root, path, value, inserted }) => ({ type, root, path, content: value ?? inserted }));

export class JavaScriptWriter {
  idioms = IDIOMS;
  /** The paths that it subscribes to. */
  only = null;
  appVersion = 0;
  #endReason = "";
  #beganBlocked = false;
  #syncer;
  #storage;
  #window;
  #page;
  #flush = null;
  #reports = [];
  #others;
  #snapshot;

  constructor(name, hub, disk) {
    Object.assign(this, { name, hub, disk, link: new Link(hub, userOf(name)) });
    if (hub.secrets) this.only = ["", "vault:"];
  }

  /** Loads the page. The promise needs the network unless the object is stored. A blocked tab goes on first, unless `isBlocked`. */
  async open({ isBlocked = false } = {}) {
    this.#beganBlocked = isBlocked;
    if (!isBlocked) this.disk.unblock();
    const storage = (this.#storage = this.disk.open());
    const identity = `hyperty://example.org/${this.name.replace(/\d$/, "")}`;
    const WebSocket = socketClass(this.link, () => storage.isAlive);
    this.#window = new EventTarget();
    globalThis.addEventListener = this.#window.addEventListener.bind(this.#window);
    this.#syncer = new Syncer({ url: `${HUB_URL}/sync`, identity, storage, WebSocket, timeout: Infinity, strictLists: this.strictLists, appVersion: this.appVersion });
    this.storageErrors = 0;
    if (this.disk.mayBlock) this.#syncer.on("storageError", () => storage.isAlive && this.storageErrors++);
    this.#flush = null;
    this.#endReason = "";
    this.object = await this.#syncer.subscribe(this.hub.room, { only: this.only });
    this.object.on("rejected", ({ edit }) => storage.isAlive && edit && this.#reports.push(edit));
    this.object.on("ended", ({ reason }) => storage.isAlive && (this.#endReason = reason));
    this.#reports.push(...this.object.rejected);
    const others = (this.#others = new AwarenessWatcher(this.object.awareness));
    this.object.on("rebuilt", () => storage.isAlive && others.watch(this.object.awareness));
    const Page = () => {
      this.history = useUndo(this.object);
      return null;
    };
    act(() => void (this.#page = create(createElement(Page))));
  }

  /** Ends the page without giving it time to finish anything. After a `crash` it does not even get "pagehide". */
  async close({ crash = true } = {}) {
    // A page that has never reached its storage cannot keep its last edits.
    if (!crash && this.#beganBlocked) {
      this.disk.unblock();
      await turn();
    }
    if (!crash) this.#window.dispatchEvent(new Event("pagehide"));
    await turn();
    this.disk.end(this.#storage);
    act(() => this.#page?.unmount());
    this.#syncer.close().catch(() => {});
    await this.link.cut();
    await turn();
  }

  /** Lets the copy create its object, if the hub lacks that. */
  allowCreation() {
    return this.#syncer.open(this.hub.room);
  }

  async select(only) {
    // A whole stored copy stays whole.
    this.only &&= only;
    this.#syncer.subscribe(this.hub.room, { only: this.only }).catch(() => {}); // the page may end first
    await turn();
  }

  /** Identifies the current turn of the event loop. */
  get turn() {
    return clock.turns;
  }

  read() {
    return this.object.toJSON();
  }

  /** Takes a snapshot, as `useValue` does, for a later write. */
  copy() {
    this.#snapshot = nodeOf(this.object.value).snapshot();
    return this.read();
  }

  /** With `keepsTurn`, the next write belongs to the same turn. With `throws`, the transaction ends with an exception. */
  async write(idiom, edit, { keepsTurn, throws }) {
    clock.keepTurn(() => (throws ? this.#performAndThrow(idiom, edit) : this.#perform(idiom, edit)));
    if (!keepsTurn) await clock.endTurn();
  }

  #performAndThrow(idiom, edit) {
    const planned = new Error("planned");
    const last = { edit, idiom() { throw planned; } };
    try {
      this.#perform(idiom, { ...edit, halves: [...edit.halves, last] });
    } catch (error) {
      if (error !== planned) throw error;
    }
  }

  #perform(idiom, edit) {
    if (idiom.fromCopy) return idiom({ ...edit, snapshot: this.#snapshot });
    const board = this.object.value;
    const parent = edit.path.slice(0, -1).reduce((view, step) => view[step], board);
    const key = edit.path.at(-1);
    const halves = edit.halves?.map((half) => () => this.#perform(half.idiom, half.edit));
    idiom({ ...edit, object: this.object, board, parent, key, view: parent[key], halves });
  }

  setPresence(state) {
    this.object.awareness.setLocalState(state);
  }

  presence() {
    return this.#others.read();
  }

  async undo(direction) {
    this.history[direction]();
    await turn();
  }

  async save() {
    this.disk.unblock();
    this.disk.resume();
    await this.#syncer.save();
  }

  /** Resumes the newest rejected edit, if there is one, and returns its writes. */
  async resume() {
    const newest = this.object.rejected.slice(-1);
    for (const edit of newest) await this.#syncer.resume(edit);
    return newest.flatMap(describe);
  }

  /** Resolves to the reason why it has failed, or to "". */
  signOut(timeout) {
    this.disk.unblock();
    this.disk.resume();
    return this.#syncer.signOut({ timeout }).then(() => "", ({ reason }) => reason);
  }

  unsubscribe() {
    return this.#syncer.unsubscribe(this.hub.room);
  }

  forget() {
    return this.#syncer.forget(this.hub.room);
  }

  reconnect() {
    this.#syncer.reconnect();
  }

  mayWrite() {
    return this.object.mayWrite !== "none";
  }

  endReason() {
    return this.#endReason;
  }

  takeReports() {
    return this.#reports.splice(0).flatMap(describe);
  }

  settle() {
    return turn();
  }

  /** Whether a flush that an earlier call started has ended. */
  async hasCaughtUp() {
    this.disk.resume();
    if (!this.#flush) {
      const flush = (this.#flush = {});
      this.object.flush().then(() => (flush.done = true), (error) => (flush.error = error));
    }
    await turn();
    const { done, error } = this.#flush;
    if (error) throw error;
    if (done) this.#flush = null;
    // Without edits, a flush also ends in the pause before the next subscription.
    const isSubscribed = this.object.channel !== 0 || Boolean(this.object.ended);
    return Boolean(done) && isSubscribed && this.#syncer.state === "connected" && this.object.pending === 0;
  }

  wait() {
    this.disk.resume();
    return clock.runNext();
  }
}
