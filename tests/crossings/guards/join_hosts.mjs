// Where the rows that join a room run. Each returns `hubs` and `close()`. A hosting syncer has no tokens, so none has.
import { startHub } from "../../e2e/support/support.mjs";
import { writeConfig } from "../../e2e/support/webhook_receiver.mjs";
import { deny } from "./cell.mjs";
import { identity } from "./hub.mjs";

const config = () => ["--config", writeConfig({ groups: { guests: [identity("guest-*")] }, access: { rules: [deny("read", identity("outsider-*"))] } })];

export const JOIN_HOSTS = {
  async hub() {
    const hub = await startHub({ more: ["--threads", "1", ...config()] });
    return { hubs: [hub], close: () => hub.stop() };
  },

  async cluster() {
    const { NatsServer, ready, startMember } = await import("../../e2e/support/nats.mjs");
    const nats = await new NatsServer().start();
    const hubs = await Promise.all([0, 1].map(() => startMember(nats.url, { threads: 1, more: config() })));
    await ready(...hubs);
    for (const hub of hubs) hub.port = new URL(hub.url).port;
    const moves = async () => (await Promise.all(hubs.map((hub) => hub.metric("cluster_moves_total")))).reduce((a, b) => a + b);
    return { hubs, moves, close: () => Promise.all(hubs.map((hub) => hub.stop())).then(() => nats.kill()) };
  },

  async syncer() {
    const { Program } = await import("../data/program.mjs");
    const program = new Program("Host", "python");
    await program.start({ listen: "127.0.0.1:0", identity: identity("host") });
    const url = await program.call("address");
    return { hubs: [{ url, port: new URL(url).port }], lacksHubRules: true, close: () => program.stop().then(() => program.close()) };
  },
};
