// A stock Yjs client with y-websocket. It keeps the shapes in a YKeyValue, as tldraw does.
import { YKeyValue } from "y-utility/y-keyvalue";
import { WebsocketProvider } from "y-websocket";
import * as Y from "yjs";
import { storedAt } from "../board.mjs";
import { IDIOMS } from "../idioms/yjs.mjs";
import { AwarenessWatcher } from "../presence.mjs";
import { clock, turn } from "../world/clock.mjs";
import { Link } from "../world/link.mjs";
import { HUB_URL, socketClass } from "../world/socket.mjs";

const COMPACTED = 4410;

export class YjsWriter {
  /** It declares no move, and is told of none. */
  isStock = true;
  idioms = IDIOMS;
  #provider;
  #shapes;
  #others;
  #presence = null;

  /** Calls `onReload` when a compaction makes it drop its document, with any edits that the hub lacks. */
  constructor(name, hub, onReload) {
    Object.assign(this, { name, hub, onReload, link: new Link(hub) });
  }

  open() {
    const doc = new Y.Doc();
    const provider = new WebsocketProvider(`${HUB_URL}/y`, this.hub.room, doc, { WebSocketPolyfill: socketClass(this.link), disableBc: true });
    this.#provider = provider;
    this.#shapes = null;
    this.#others = new AwarenessWatcher(provider.awareness);
    if (this.#presence) this.setPresence(this.#presence);
    this.data = doc.getMap("data");
    provider.once("sync", () => (this.#shapes = new YKeyValue(this.data.get("shapes"))));
    provider.on("connection-close", (event) => {
      if (event?.code !== COMPACTED) return;
      queueMicrotask(() => {
        this.close();
        this.onReload();
        this.open();
      });
    });
  }

  close() {
    this.#provider.destroy();
    this.#provider.doc.destroy();
  }

  /** Null while it has no content. */
  read() {
    return this.#shapes && structuredClone(this.data.toJSON());
  }

  write(idiom, edit) {
    const parent = storedAt(this.data, edit.path.slice(0, -1));
    const stored = storedAt(this.data, edit.path);
    this.data.doc.transact(() => idiom({ ...edit, parent, key: edit.path.at(-1), stored, shapes: this.#shapes }));
  }

  setPresence(state) {
    this.#presence = state;
    this.#provider.awareness.setLocalState(state);
  }

  presence() {
    return this.#others.read();
  }

  settle() {
    return turn();
  }

  hasCaughtUp() {
    return this.#provider.synced;
  }

  wait() {
    return clock.runNext();
  }
}
