// Bob's device. Each answers the requests that device.cpp describes.
import { join } from "node:path";
import { Syncer } from "@syncline/client";
import { WebSocket } from "ws";
import { NoNetwork } from "../../e2e/support/js_support.mjs";
import { Disk } from "../world/disk.mjs";
import { contentOf } from "./model.mjs";

/** A program with a data file. Every other seed encrypts it, and two of three load on demand. */
export class ProgramDevice {
  constructor(process, seed) {
    this.process = process;
    this.options = { data: join(process.folder, `${seed}.db`), encrypts: seed % 2 === 0, load_on_demand: seed % 3 > 0 };
  }

  call(op, parameters) {
    return this.process.call(op, op === "start" ? { ...parameters, ...this.options } : parameters);
  }

  kill() {
    return this.process.killAndRestart();
  }

  stop() {
    return this.kill();
  }
}

class Tab {
  #sockets = [];

  constructor(storage, { hub, identity }) {
    const sockets = this.#sockets;
    function Socket(...all) {
      sockets.push(storage.isAlive ? new WebSocket(...all) : new NoNetwork());
      return sockets.at(-1);
    }
    this.storage = storage;
    this.syncer = new Syncer({ url: hub, identity, storage, WebSocket: Socket });
  }

  async perform(op, { url, token, ...more } = {}) {
    const { syncer } = this;
    switch (op) {
      case "start":
        return void (this.list = await syncer.watchList(more.glob, { only: ["/title", "/done"], keep: true }));
      case "list":
        return { titles: this.list.entries.map(({ value }) => value.title), kept: this.list.kept };
      case "done":
        return this.list.entries.find((entry) => entry.url === url)?.value.done;
      case "create":
        await syncer.create(url, { title: more.title }, { access: more.access });
        return syncer.save();
      case "set":
        (await syncer.subscribe(url)).value[token] = true;
        return syncer.save();
      case "change":
        return void (await syncer.change(url, (card) => void (card[token] = true)));
      case "attach":
        return (await syncer.subscribe(url)).attach(Buffer.from(contentOf({ token, ...more })));
      case "remove file":
        return (await syncer.subscribe(url)).deleteFile(more.file);
      case "remove":
        return syncer.delete(url);
      case "close":
        return syncer.unsubscribe(url);
      case "rejected":
        return Promise.all((await syncer.rejected()).map((edit) => this.#describe(edit)));
      case "resume":
        return syncer.resume((await syncer.rejected()).find(({ id }) => id === more.id));
      case "sign out":
        return syncer.signOut(more);
      case "reconnect":
        return void syncer.reconnect();
      case "flush":
        return syncer.flush();
      default:
        throw new Error(`unknown request ${op}`);
    }
  }

  async #describe(edit) {
    const { url, id, kind, file, writes } = edit;
    const content = file ? await (await this.syncer.rejectedFile(edit)).text() : null;
    return { url, id, kind, file, content, changes: JSON.stringify(writes) };
  }

  /** Its storage has ended. */
  crash() {
    for (const socket of this.#sockets) socket.terminate?.();
    this.syncer.close().catch(() => {});
  }
}

/** Up to two tabs on one storage. The first gets the requests. */
export class BrowserDevice {
  #disk = new Disk();
  #tabs = [];

  async call(op, parameters) {
    if (op === "start") this.#tabs.unshift(new Tab(this.#disk.open(), parameters));
    if (op === "reconnect") this.#tabs[1]?.syncer.reconnect();
    return this.#tabs[0].perform(op, parameters);
  }

  /** Returns true if the other tab has yet to start. */
  switchTab() {
    return this.#tabs.reverse().length < 2;
  }

  kill() {
    const [first, second] = this.#tabs;
    // A sign-out closes both.
    for (const tab of second?.syncer.state === "closed" ? [first, second] : [first]) {
      this.#disk.end(tab.storage);
      tab.crash();
      this.#tabs.shift();
    }
  }

  stop() {
    while (this.#tabs.length > 0) this.kill();
  }
}
