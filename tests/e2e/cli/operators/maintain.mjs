// The message `maintain`, which the JavaScript client lacks, and a command that is held or fails at one.
import { once } from "node:events";
import * as decoding from "lib0/decoding";
import * as encoding from "lib0/encoding";
import { WebSocket, WebSocketServer } from "ws";
import { encode } from "../../../../clients/js/dist/protocol/codec.js";
import { Running, within } from "../../support/support.mjs";

const TYPE = 66;

export function encodeMaintain({ request, url, op, arguments: values = {}, bytes = new Uint8Array() }) {
  return encoding.encode((out) => {
    for (const number of [TYPE, request]) encoding.writeVarUint(out, number);
    for (const text of [url, op]) encoding.writeVarString(out, text);
    encoding.writeAny(out, values);
    encoding.writeVarUint8Array(out, bytes);
  });
}

/** Returns null for another message. */
function decodeMaintain(frame) {
  const input = decoding.createDecoder(frame);
  if (decoding.readVarUint(input) !== TYPE) return null;
  const request = decoding.readVarUint(input);
  return { request, url: decoding.readVarString(input), op: decoding.readVarString(input), arguments: decoding.readAny(input), bytes: decoding.readVarUint8Array(input) };
}

/** Runs a command through a proxy until `wait(command)` ends. The hub gets no `maintain` for which `intercept` returns true. */
async function throughProxy(hub, token, words, intercept, wait) {
  const proxy = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  const upstream = new WebSocket(`${hub.url}/sync`, "syncline.v1");
  await Promise.all([once(proxy, "listening"), once(upstream, "open")]);
  const command = new Running(words, { SYNCLINE_HUB: `ws://127.0.0.1:${proxy.address().port}`, SYNCLINE_TOKEN: token });
  proxy.once("connection", (socket) => {
    upstream.on("message", (frame) => socket.send(frame));
    socket.on("error", () => {}).on("message", (frame) => {
      const message = decodeMaintain(frame);
      if (!message || !intercept(message, socket)) upstream.send(frame);
    });
  });
  try {
    return await wait(command);
  } finally {
    await command.stop("SIGKILL");
    upstream.terminate();
    proxy.close();
  }
}

/** Runs a command, and kills it at the first `maintain` that passes `isLast`. Returns that message without its number; the hub has not got it. */
export function interrupt(hub, token, words, isLast) {
  let hold;
  const held = new Promise((resolve) => (hold = resolve));
  const intercept = ({ request: _number, ...message }) => {
    if (!isLast(message)) return false;
    hold(message);
    return true;
  };
  return throughProxy(hub, token, words, intercept, (command) => {
    const ended = command.exited.then(() => Promise.reject(new Error(`${command.name} has ended: ${command.lines} ${command.stderr}`)));
    return within(Promise.race([held, ended]), "message to hold");
  });
}

/** Runs a command, and answers each `maintain` that passes `fails` with 503 `cluster`. Returns its exit status and errors. */
export function withClusterFaults(hub, token, words, fails) {
  const intercept = (message, socket) => {
    if (!fails(message)) return false;
    socket.send(encode({ type: "refused", request: message.request, code: 503, reason: "cluster", message: "the object has moved", rule: "" }));
    return true;
  };
  return throughProxy(hub, token, words, intercept, async (command) => {
    const { status } = await within(command.exited, "end of the command");
    return { status, stderr: command.stderr };
  });
}
