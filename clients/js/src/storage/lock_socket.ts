// A lock that ends with its holder, be that a process, a thread or a container. Node has no flock(),
// so the holder listens on a socket beside the file, or on a named pipe on Windows.
//
// Each contender listens under a name of its own, and then tries to connect to the others. With one
// shared name, two contenders could both replace the socket that a crash has left.
import { createHash, randomBytes } from "node:crypto";
import { closeSync, openSync, readdirSync, rmSync } from "node:fs";
import { connect, createServer } from "node:net";
import { basename, dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

/** The longest address that all systems accept. Node would truncate a longer one. */
const ADDRESS_BYTES_MAX = 103;
/** Contenders that see each other both give way, and try again after a random pause of up to this many milliseconds. */
const PAUSE_MAX = 20;
const ATTEMPTS = 4;

/** Null if no socket can be bound. */
type Outcome = { release(): void } | "in use" | null;

export async function lockSocket(path: string): Promise<Outcome> {
  if (process.platform === "win32")
    return listen(`\\\\.\\pipe\\syncline-${digestOf(path.toLowerCase())}`);
  for (let attempt = 1; ; ++attempt) {
    const outcome = await contend(dirname(path), `.syncline-${digestOf(basename(path))}-`);
    if (outcome !== "in use" || attempt === ATTEMPTS) return outcome;
    await sleep(Math.random() * PAUSE_MAX);
  }
}

/** The names of the lock's sockets in `directory` begin with `prefix`. */
async function contend(directory: string, prefix: string): Promise<Outcome> {
  const own = prefix + randomBytes(4).toString("hex");
  const isLong = Buffer.byteLength(join(directory, own)) > ADDRESS_BYTES_MAX;
  if (isLong && process.platform !== "linux") return null;
  // Linux has a short name for each open directory.
  const descriptor = isLong ? openSync(directory, "r") : null;
  const addressOf = (name: string): string =>
    join(descriptor === null ? directory : `/proc/self/fd/${descriptor}`, name);
  const socket = await listen(addressOf(own));
  const release = (): void => {
    if (socket !== "in use") socket?.release();
    if (descriptor !== null) closeSync(descriptor);
  };
  let outcome: Outcome = null;
  try {
    let isContended = socket === "in use";
    for (const name of readdirSync(directory).filter(
      (each) => each.startsWith(prefix) && each !== own,
    )) {
      if (await isListening(addressOf(name))) isContended = true;
      else rmSync(join(directory, name), { force: true });
    }
    return (outcome = isContended ? "in use" : socket && { release });
  } finally {
    if (!outcome || outcome === "in use") release();
  }
}

function listen(address: string): Promise<Outcome> {
  return new Promise<Outcome>((resolve) => {
    const server = createServer((socket) => socket.destroy()).unref();
    server.on("error", ({ code }: NodeJS.ErrnoException) =>
      resolve(code === "EADDRINUSE" ? "in use" : null),
    );
    // Without `exclusive`, the primary of a cluster would listen. Other users must be able to tell that it has ended.
    server.listen({ path: address, exclusive: true, writableAll: true }, () =>
      resolve({ release: () => void server.close() }),
    );
  }).catch(() => null);
}

function isListening(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(address, () => {
      socket.destroy();
      resolve(true);
    });
    // A holder that is busy may have a full backlog.
    socket.on("error", ({ code }: NodeJS.ErrnoException) => resolve(code === "EAGAIN"));
  });
}

function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 12);
}
