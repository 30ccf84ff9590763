// A minimal WebSocket client. It costs less CPU time than `ws`, which leaves the cores to the server.
import { connect, type Socket } from "node:net";
import { constants, inflateRawSync } from "node:zlib";

const BINARY = 2;
const PING = 9;
const PONG = 10;
const COMPRESSED = 0x40;

/** Shared by all sockets, so that a read allocates nothing. */
const readBuffer = Buffer.alloc(256 * 1024);

export class WebSocketClient {
  readonly #socket: Socket;
  #chunks: Buffer[] = [];
  #buffered = 0;
  /** Bytes that must be buffered before parsing can go on. */
  #needed = 1;
  #upgraded = false;

  constructor(
    port: number,
    path: string,
    private readonly events: { open(): void; message(bytes: Buffer): void; closed(): void },
    offersDeflate = false,
  ) {
    this.#socket = connect({
      host: "127.0.0.1",
      port,
      noDelay: true,
      onread: {
        buffer: readBuffer,
        callback: (size) => {
          this.#receive(readBuffer.subarray(0, size));
          return true;
        },
      },
    });
    this.#socket.write(
      `GET ${path} HTTP/1.1\r\nHost: 127.0.0.1:${port}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n` +
        (offersDeflate ? "Sec-WebSocket-Extensions: permessage-deflate; client_max_window_bits\r\n" : "") +
        "Sec-WebSocket-Key: c3luY2xpbmUtYmVuY2gtMQ==\r\nSec-WebSocket-Version: 13\r\n\r\n",
    );
    this.#socket.on("error", () => {}).on("close", () => events.closed());
  }

  /** Sends one frame with one system call, as a provider does. The mask is zero. */
  send(payload: Uint8Array, opcode = BINARY): void {
    const extra = payload.length < 126 ? 0 : payload.length < 65536 ? 2 : 8;
    const header = Buffer.alloc(6 + extra);
    header[0] = 0x80 | opcode;
    header[1] = 0x80 | (extra === 0 ? payload.length : extra === 2 ? 126 : 127);
    if (extra === 2) header.writeUInt16BE(payload.length, 2);
    if (extra === 8) header.writeUInt32BE(payload.length, 6);
    this.#socket.write(Buffer.concat([header, payload]));
  }

  close(): void {
    this.#socket.destroy();
  }

  #receive(chunk: Buffer): void {
    this.#buffered += chunk.length;
    const complete = this.#buffered >= this.#needed && (this.#upgraded || chunk.includes("\r\n\r\n"));
    if (!complete) return void this.#chunks.push(Buffer.from(chunk));
    const bytes = this.#chunks.length === 0 ? chunk : Buffer.concat([...this.#chunks, chunk]);
    let at = 0;
    if (!this.#upgraded) {
      const end = bytes.indexOf("\r\n\r\n");
      if (!bytes.toString("latin1", 0, end).startsWith("HTTP/1.1 101")) return this.close();
      at = end + 4;
      this.#upgraded = true;
      this.events.open();
    }
    at = this.#parse(bytes, at);
    this.#chunks = at < bytes.length ? [Buffer.from(bytes.subarray(at))] : [];
    this.#buffered = bytes.length - at;
  }

  /** Handles the complete frames from `at` on, and returns where the rest begins. */
  #parse(bytes: Buffer, at: number): number {
    for (;;) {
      const left = bytes.length - at;
      const short = left < 2 ? 0 : bytes[at + 1] & 0x7f;
      const header = short < 126 ? 2 : short === 126 ? 4 : 10;
      this.#needed = header;
      if (left < header) return at;
      this.#needed += header === 2 ? short : header === 4 ? bytes.readUInt16BE(at + 2) : bytes.readUInt32BE(at + 6);
      if (left < this.#needed) return at;
      const payload = bytes.subarray(at + header, at + this.#needed);
      const opcode = bytes[at] & 0x0f;
      const isCompressed = (bytes[at] & COMPRESSED) !== 0;
      at += this.#needed;
      if (opcode === BINARY)
        this.events.message(isCompressed ? inflateRawSync(payload, { finishFlush: constants.Z_SYNC_FLUSH }) : payload);
      if (opcode === PING) this.send(payload, PONG);
    }
  }
}
