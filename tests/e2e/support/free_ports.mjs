// Reserves TCP ports for servers that start later, or that restart.
import { once } from "node:events";
import { connect, createServer } from "node:net";

/**
 * Returns a port of 127.0.0.1 on which nothing listens. An idle connection stays bound to it until this process ends,
 * so the kernel gives it to no other test. A server can still listen on it, if it sets SO_REUSEADDR.
 */
export async function freePort() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address();
  const client = connect(port, "127.0.0.1");
  const [[accepted]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
  server.close();
  for (const socket of [client, accepted]) socket.unref();
  return port;
}

export const freePorts = (count) => Promise.all(Array.from({ length: count }, freePort));
