// Runs Hocuspocus with its SQLite extension. The arguments are the data folder and, for one server
// of several, the port of Redis.
import { Redis } from "@hocuspocus/extension-redis";
import { SQLite } from "@hocuspocus/extension-sqlite";
import { Server } from "@hocuspocus/server";

const [folder, redisPort] = process.argv.slice(2);
const server = new Server({
  address: "127.0.0.1",
  port: 0,
  quiet: true,
  // The subscribers send nothing, and a run on a busy machine can outlast the default of a minute.
  timeout: 600_000,
  extensions: [
    ...(redisPort ? [new Redis({ host: "127.0.0.1", port: Number(redisPort) })] : []),
    new SQLite({ database: `${folder}/hocuspocus.sqlite` }),
  ],
});
await server.listen();
console.error(`listening on 127.0.0.1:${server.address.port}`);
