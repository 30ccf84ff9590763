// Starts a hub. This module loads no client, since some jobs bring their own.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Process } from "./process.js";

export interface HubProcess {
  url: string;
  pid: number;
  directory: string;
}

/** Runs `body` with a new folder in `parent`, and then deletes the folder. */
export async function withFolder<T>(
  body: (folder: string) => Promise<T>,
  parent = tmpdir(),
): Promise<T> {
  const folder = mkdtempSync(join(parent, "syncline-bench-"));
  try {
    return await body(folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * Runs `body` with a new hub, whose data is below `parent`. Returns its result and the hub's log, or
 * throws if the hub ends early. `command` ends with the path of `syncline`.
 */
export function withHub<T>(
  command: string[],
  body: (hub: HubProcess) => Promise<T>,
  parent?: string,
  options: string[] = [],
): Promise<[T, string]> {
  return withFolder((directory) => withHubAt(directory, command, body, options), parent);
}

/** The same for a hub whose data is in `directory`, and stays there. */
export async function withHubAt<T>(
  directory: string,
  command: string[],
  body: (hub: HubProcess) => Promise<T>,
  options: string[] = [],
): Promise<[T, string]> {
  const hub = new Process([...command, "hub", "--listen", "127.0.0.1:0", "--data", directory, ...options]);
  try {
    const url = `ws://${await hub.address()}`;
    const result = await hub.whileRunning(body({ url, pid: hub.pid, directory }));
    return [result, await hub.end("SIGTERM")];
  } finally {
    await hub.end("SIGTERM");
  }
}
