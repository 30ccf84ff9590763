// The interface between the worker and the WebAssembly module, whose side is native/module.cpp.
import type { Database } from "./database.js";
import type { Tunnel } from "./tunnel.js";

/** What the module calls. No call may enter the module again before it returns. */
export interface Platform {
  readonly database: Database;
  readonly connect: string[];
  /** Empty: Syncline's own. */
  readonly network: string;
  /** Asks for `turn` after this many milliseconds, in place of the last request. */
  wake(delay: number): void;
  /** Asks for `settle` with this ID. */
  watch(promise: Promise<unknown>, id: number): void;
  /** `address` is HOST:PORT. */
  dial(address: string): Tunnel;
  /** `level` is a `syncline::log::Level`. */
  log(level: number, line: string): void;
  started(identity: string): void;
  failed(message: string): void;
}

/** A syncer's connection, as the module sees it. */
export interface Client {
  send(message: Uint8Array): void;
  close(code: number, reason: string): void;
}

/** What the module offers. After one of these has thrown, it is unusable. */
export interface Core {
  /** Ends with `started` or `failed`. */
  start(platform: Platform): void;
  turn(): void;
  /** The value of a rejection is its message. */
  settle(id: number, isFulfilled: boolean, value: unknown): void;
  accept(id: string, client: Client): void;
  receive(id: string, message: Uint8Array): void;
  release(id: string): void;
}
