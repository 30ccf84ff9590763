// The message `maintain`, which the JavaScript client lacks, and a command that is held at one.
import { once } from "node:events";
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { WebSocket, WebSocketServer } from "ws";
import { Running, within } from "../support.mjs";

const TYPE = 66;

export function encodeMaintain({ request, url, op, arguments: values = {}, bytes = new Uint8Array() }) {
  return encoding.encode((out) => {
    for (const number of [TYPE, request]) encoding.writeVarUint(out, number);
    for (const text of [url, op]) encoding.writeVarString(out, text);
    encoding.writeAny(out, values);
    encoding.writeVarUint8Array(out, bytes);
  });
}

/** Returns the fields after the request's number, or null for another message. */
function decodeMaintain(frame) {
  const input = decoding.createDecoder(frame);
  if (decoding.readVarUint(input) !== TYPE) return null;
  decoding.readVarUint(input);
  return { url: decoding.readVarString(input), op: decoding.readVarString(input), arguments: decoding.readAny(input), bytes: decoding.readVarUint8Array(input) };
}

/** Runs a command, and kills it at the first `maintain` that passes `isLast`. Returns that message, which the hub has not got. */
export async function interrupt(hub, token, words, isLast) {
  const proxy = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  const upstream = new WebSocket(`${hub.url}/sync`, "syncline.v1");
  await Promise.all([once(proxy, "listening"), once(upstream, "open")]);
  const command = new Running(words, { SYNCLINE_HUB: `ws://127.0.0.1:${proxy.address().port}`, SYNCLINE_TOKEN: token });
  const held = new Promise((resolve, reject) => {
    command.exited.then(() => reject(new Error(`${command.name} has ended: ${command.lines} ${command.stderr}`)));
    proxy.once("connection", (socket) => {
      upstream.on("message", (frame) => socket.send(frame));
      socket.on("error", () => {}).on("message", (frame) => {
        const message = decodeMaintain(frame);
        if (message && isLast(message)) resolve(message);
        else upstream.send(frame);
      });
    });
  });
  try {
    return await within(held, "message to hold");
  } finally {
    await command.stop("SIGKILL");
    upstream.terminate();
    proxy.close();
  }
}
