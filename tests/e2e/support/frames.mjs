// A Hocuspocus client without a document, for tests that send more updates than a provider could.
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { WebSocket } from "ws";
import { within } from "./support.mjs";

/**
 * Joins `room` with an empty document. Resolves to `{ state, update(bytes), closed, close() }`.
 * `onStatus(stored)` is called for each update in order, `onUpdate(bytes)` for those of others.
 * `signal` ends the connection, also while it is being made.
 */
export function joinRoom(hub, room, { onStatus, onUpdate, token, signal } = {}) {
  const url = `${hub.url}/hocuspocus${token ? `?token=${token}` : ""}`;
  const socket = new WebSocket(url, { generateMask: (mask) => mask.fill(0) });
  signal?.addEventListener("abort", () => socket.terminate());
  const sendSync = (step, bytes) =>
    socket.send(
      encoding.encode((out) => {
        encoding.writeVarString(out, room);
        encoding.writeVarUint(out, 0);
        encoding.writeVarUint(out, step);
        encoding.writeVarUint8Array(out, bytes);
      }),
    );
  const closed = new Promise((resolve) => socket.on("close", resolve).on("error", () => {}));
  const joined = new Promise((resolve, reject) => {
    closed.then((code) => reject(new Error(`the hub closed the connection to ${room} with ${code}`)));
    socket.on("open", () => sendSync(0, Uint8Array.of(0)));
    socket.on("message", (message) => {
      const input = decoding.createDecoder(message);
      decoding.readVarUint8Array(input);
      const type = decoding.readVarUint(input);
      if (type === 8) onStatus?.(decoding.readVarUint(input) === 1);
      if (type !== 0) return;
      const step = decoding.readVarUint(input);
      const bytes = decoding.readVarUint8Array(input);
      if (step === 2) onUpdate?.(bytes);
      if (step !== 1) return;
      resolve({ state: bytes, update: (update) => sendSync(2, update), closed, close: () => socket.terminate() });
    });
  });
  return within(joined, `state of ${room}`, 120_000);
}

/** The update with which Yjs client `client` appends its `clock`-th value to the root array `root`. */
export function appendUpdate(client, clock, root, value) {
  return encoding.encode((out) => {
    for (const number of [1, 1, client, clock]) encoding.writeVarUint(out, number);
    encoding.writeUint8(out, clock === 0 ? 0x08 : 0x88);
    encoding.writeVarUint(out, clock === 0 ? 1 : client);
    if (clock === 0) encoding.writeVarString(out, root);
    else encoding.writeVarUint(out, clock - 1);
    encoding.writeVarUint(out, 1);
    encoding.writeAny(out, value);
    encoding.writeVarUint(out, 0);
  });
}
