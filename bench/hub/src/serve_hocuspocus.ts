// Runs Hocuspocus with its SQLite extension. The argument is the data folder.
import { SQLite } from "@hocuspocus/extension-sqlite";
import { Server } from "@hocuspocus/server";

const server = new Server({
  address: "127.0.0.1",
  port: 0,
  quiet: true,
  // The subscribers send nothing, and a run on a busy machine can outlast the default of a minute.
  timeout: 600_000,
  extensions: [new SQLite({ database: `${process.argv[2]}/hocuspocus.sqlite` })],
});
await server.listen();
console.error(`listening on 127.0.0.1:${server.address.port}`);
