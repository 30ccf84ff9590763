// Runs the image `syncline` as the install guide's `docker run` does. tools/ports/container.sh builds it first.
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { chownSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import test from "node:test";
import { Syncer } from "@syncline/client";
import { SignJWT } from "jose";
import { WebSocket } from "ws";
import { writeTemporary } from "../e2e/support/identity_provider.mjs";
import { objectPath } from "../e2e/support/rest_client.mjs";
import { Running, temporaryDirectory, within } from "../e2e/support/support.mjs";
import { output } from "../install/support.mjs";

const USER = 4455;
const ADDRESS = "127.0.0.1:4455";
const DATA = "/var/lib/syncline";
const BOARD = "comm://example.org/board";

const buildah = (...args) => output("buildah", args).trim();
const image = JSON.parse(buildah("inspect", "--type", "image", "syncline")).OCIv1.config;
const newContainer = () => buildah("from", "--pull-never", "syncline");

/** Docker gives a new named volume the content, owner and mode of the image's directory. */
function newVolume() {
  const volume = join(temporaryDirectory(), "volume");
  output("cp", ["-a", buildah("mount", newContainer()) + DATA, volume]);
  return volume;
}

/** Runs the image's command in a new container. `buildah run` applies the user and the environment by itself. */
function start(...mounts) {
  const container = newContainer();
  // buildah 1.28 chooses at random between the image's own volume and a mount at the same path.
  if (mounts.length > 0) buildah("config", "--volume", `${DATA}-`, container);
  const args = ["run", ...mounts.flatMap((mount) => ["-v", mount]), container, "--", ...image.Entrypoint, ...image.Cmd];
  return new Running(args, {}, undefined, [], "buildah");
}

/** The ID of the process that buildah's helper processes have started. */
function innermost(pid) {
  const [child] = readdirSync(`/proc/${pid}/task`).flatMap((task) => readFileSync(`/proc/${pid}/task/${task}/children`, "utf8").match(/\d+/g) ?? []);
  return child ? innermost(child) : Number(pid);
}

async function startHub(t, volume, config) {
  const container = start(`${volume}:${DATA}`, `${config}:/etc/syncline/hub.json:ro`);
  await container.until(({ stderr }) => stderr.includes("listening on 0.0.0.0:4455"), "its address");
  const pid = innermost(container.child.pid);
  // As `docker stop` does.
  const stop = async () => {
    if (!container.over) process.kill(pid, image.StopSignal ?? "SIGTERM");
    assert.equal((await within(container.exited, "end of the container")).status, 0, container.stderr);
  };
  t.after(stop);
  return { pid, stop };
}

test("the image declares its port and its volume", () => {
  assert.deepEqual(Object.keys(image.ExposedPorts), ["4455/tcp"]);
  assert.deepEqual(Object.keys(image.Volumes), [DATA]);
});

test("without authentication, the hub does not start", async () => {
  const container = start();
  assert.notEqual((await within(container.exited, "end of the container")).status, 0);
  assert.match(container.stderr, /without authentication listens on loopback only/);
});

test("the hub runs as its user, requires a token, stops cleanly and keeps its data on the volume", async (t) => {
  const secret = randomBytes(32).toString("hex");
  const config = writeTemporary({ auth: { secret, domain: "example.org", grants: [{ who: "*", object: "**", role: "writer" }] } });
  chownSync(config, USER, USER);
  const token = await new SignJWT({ sub: "ann" }).setProtectedHeader({ alg: "HS256" }).setExpirationTime("1h").sign(Buffer.from(secret));
  const get = (path, headers = { authorization: `Bearer ${token}` }) => fetch(`http://${ADDRESS}${path}`, { headers });
  const volume = newVolume();

  const first = await startHub(t, volume, config);
  const status = readFileSync(`/proc/${first.pid}/status`, "utf8");
  assert.match(status, /^Name:\tsyncline$/m);
  assert.match(status, new RegExp(`^Uid:(\t${USER}){4}\nGid:(\t${USER}){4}$`, "m"));
  assert.equal((await get("/readyz", {})).status, 200);
  assert.match(await (await get("/", {})).text(), /<script/);

  const syncer = new Syncer({ url: `ws://${ADDRESS}`, token, WebSocket });
  t.after(() => syncer.close());
  const board = await syncer.open(BOARD);
  const photo = await board.upload(Buffer.from("photo"));
  board.value.title = "Plan";
  await board.flush();
  assert.equal((await get(`${objectPath(BOARD)}/data`, {})).status, 401);
  await first.stop();
  await syncer.close();
  assert.equal(statSync(join(volume, "syncline.db")).uid, USER);
  assert.ok(!readdirSync(volume).includes("syncline.db-wal"), "a clean stop leaves no write-ahead log");

  await startHub(t, volume, config);
  assert.deepEqual(await (await get(`${objectPath(BOARD)}/data`)).json(), { title: "Plan" });
  assert.equal(await (await get(`${objectPath(BOARD)}/files/${photo.file}`)).text(), "photo");
});
