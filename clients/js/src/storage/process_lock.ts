// Keeps a second writer out of a storage file. A socket decides (lock_socket.ts).
//
// The file PATH.lock names the holder's PID. Clients before 0.5 know only that file, and it also
// decides where no socket can be bound. A newline after the PID says that the holder has a socket.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { constants } from "node:os";
import { SynclineError } from "../base/error.js";
import { lockSocket } from "./lock_socket.js";

/** Takes the lock for `path`, and resolves to its release. The lock of a holder that has ended is taken over. */
export async function lockProcess(path: string): Promise<() => void> {
  const lock = `${path}.lock`;
  const socket = await lockSocket(path);
  if (socket === "in use") throw inUse(path, holderIn(lock));
  try {
    while (!create(lock, socket !== null)) {
      const holder = holderIn(lock);
      // A restarted container often gets the PID of the process that crashed.
      if (!holder.endsWith("\n") && Number(holder) !== process.pid && isRunning(Number(holder)))
        throw inUse(path, holder);
      rmSync(lock, { force: true });
    }
  } catch (error) {
    socket?.release();
    throw error;
  }
  return () => {
    rmSync(lock, { force: true });
    socket?.release();
  };
}

function inUse(path: string, holder: string): SynclineError {
  return new SynclineError(
    409,
    "storage",
    `${path} is in use by PID ${holder.trim() || "?"}: stop that process or thread, or use another file`,
  );
}

/** Returns false if the file exists. On a full disk, a holder with a socket does without the file. */
function create(lock: string, hasSocket: boolean): boolean {
  try {
    writeFileSync(lock, `${process.pid}${hasSocket ? "\n" : ""}`, { flag: "wx" });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EEXIST") return false;
    if (hasSocket && isDiskFull(error)) return true;
    throw error;
  }
}

export function isDiskFull(error: unknown): boolean {
  const { code, errno = 0 } = error as NodeJS.ErrnoException;
  // Node has no code for an exceeded quota.
  return code === "ENOSPC" || -errno === constants.errno.EDQUOT;
}

function holderIn(lock: string): string {
  try {
    return readFileSync(lock, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return "";
    throw error;
  }
}

function isRunning(pid: number): boolean {
  try {
    return pid > 0 && process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}
