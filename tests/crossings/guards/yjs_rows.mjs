// An update of a stock Yjs client, over y-websocket.
import * as encoding from "lib0/encoding";
import { UPDATE } from "./kinds.mjs";
import { Rejection } from "./user.mjs";

/** y-sweet's status check, which the hub echoes once the updates before it are stored. */
const STATUS = 102;
const TRY_AGAIN_LATER = 1013;

const syncMessage = (step, bytes) => encoding.encode((out) => {
  encoding.writeUint8Array(out, Uint8Array.of(0, step));
  encoding.writeVarUint8Array(out, bytes);
});

export function sendUpdate({ bob, room, update }) {
  const socket = bob.socket(`/y/${room}?token=${bob.token}&identity=${bob.identity}`);
  return new Promise((resolve, reject) => {
    socket.on("open", () => socket.send(syncMessage(0, Uint8Array.of(0))));
    socket.on("message", ([type, step]) => {
      if (type === STATUS) resolve();
      if (type !== 0 || step !== 1) return;
      socket.send(syncMessage(2, update));
      socket.send(Uint8Array.of(STATUS, 1, 1));
    });
    socket.on("close", (code, message) => reject(new Rejection({ code: code === TRY_AGAIN_LATER ? 429 : code - 4000, reason: "closed", message })));
  });
}

export const YJS_ROWS = {
  // The close code of a schema violation is 4400.
  "Yjs update": { ...UPDATE, instead: { schema: "400" }, needs: ["items", "all paths"], run: sendUpdate },
};
