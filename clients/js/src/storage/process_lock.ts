// Keeps a second process out of a storage file. Node has no flock(), so the lock is a file with a PID.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { SynclineError } from "../error.js";

/** Takes the lock for `path`, and returns its release. The lock of a process that has ended is taken over. */
export function lockProcess(path: string): () => void {
  const lock = `${path}.lock`;
  for (;;) {
    try {
      writeFileSync(lock, String(process.pid), { flag: "wx" });
      return () => rmSync(lock, { force: true });
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    }
    const holder = Number(readFileSync(lock, "utf8"));
    // A restarted container often gets the PID of the process that crashed.
    if (holder > 0 && holder !== process.pid && isRunning(holder)) {
      throw new SynclineError(409, "storage", `${path} is in use by PID ${holder}: stop that process, or use another file`);
    }
    rmSync(lock, { force: true });
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}
