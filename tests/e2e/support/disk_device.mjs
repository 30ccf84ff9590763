// The tabs of one browser profile, on a storage in memory. A test can kill a tab, and switch the network of all of them.
import { Disk } from "../../ledger/world/disk.mjs";
import { offlineSyncer } from "./js_support.mjs";

export class DiskDevice {
  disk = new Disk();
  /** The syncers of its tabs. Each has its `storage`. */
  tabs = [];
  isOnline = false;

  constructor(hub, name) {
    Object.assign(this, { hub, name });
  }

  async open(storage = this.disk.open()) {
    const tab = Object.assign(offlineSyncer(this.hub, this.name, storage), { storage });
    this.tabs.push(tab);
    if (this.isOnline) await tab.goOnline({ flush: false });
    return tab;
  }

  async setOnline(isOnline) {
    if (isOnline === this.isOnline) return;
    this.isOnline = isOnline;
    await Promise.all(this.tabs.map((tab) => (isOnline ? tab.goOnline({ flush: false }) : tab.goOffline())));
  }

  /** Ends a tab without its unfinished writes. */
  kill(tab) {
    this.tabs.splice(this.tabs.indexOf(tab), 1);
    this.disk.end(tab.storage);
    tab.socket?.terminate();
    tab.close().catch(() => {});
  }

  stop() {
    for (const tab of [...this.tabs]) this.kill(tab);
  }
}
