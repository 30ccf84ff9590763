// Lets a JavaScript program of programs/ go offline. programs.test.mjs puts a link to this file beside the program.
import { until } from "../support/until.mjs";

let isOnline = true;
let socket;

/** A syncer's option `WebSocket`, for one syncer at a time. */
export function Switched(...given) {
  if (isOnline) return (socket = new globalThis.WebSocket(...given));
  setTimeout(() => this.onclose?.({ code: 1006 }));
  this.close = () => {};
}

/** Without a syncer, the next one starts offline. */
export async function goOffline(syncer) {
  isOnline = false;
  socket?.close();
  await until(() => syncer?.state !== "connected");
}

export async function goOnline(syncer) {
  isOnline = true;
  syncer.reconnect();
  await syncer.flush();
}
