// What tabs and their worker send each other. Tabs of different versions can meet, so only add to it.

/** The name of the Web Lock of the serving tab, and of the channel that all tabs and the worker share. */
export function peerChannel(name: string): string {
  return `syncline peer ${name}`;
}

/** The name of one socket's channel, and of the Web Lock that its tab holds. */
export function socketChannel(id: string): string {
  return `syncline socket ${id}`;
}

/** A worker that has started. */
export interface Service {
  /** New for each worker. */
  id: string;
  identity: string;
}

export type PeerMessage =
  | { type: "ping" }
  /** From the tab with the lock. It has no service while its worker starts. */
  | { type: "pong"; service: Service | null }
  | { type: "full" }
  | { type: "connect"; service: string; socket: string };

export type SocketMessage =
  Uint8Array | { type: "open" } | { type: "close"; code: number; reason: string };

export type LogLevel = "debug" | "info" | "warning" | "error";

/** The one message from a tab to its worker. */
export interface Start {
  name: string;
  connect: string[];
  network: string;
  /** False if the tab has known this peer, so that a missing database must have been cleared. */
  mayCreate: boolean;
}

export type WorkerMessage =
  | { type: "started"; service: Service }
  | { type: "log"; level: LogLevel; line: string }
  | { type: "failed"; message: string }
  | { type: "cleared" };
