// The ways in which a session joins a room. README.md explains the fields.
import * as encoding from "lib0/encoding";
import * as Y from "yjs";
import { objectPath } from "../../e2e/support/rest_client.mjs";
import { until } from "../../support/until.mjs";
import { firstState, NO_BYTES } from "./cell.mjs";
import { Rejection } from "./user.mjs";
import { sendUpdate } from "./yjs_rows.mjs";

const subscribe = (user, url, more) => user.call("subscribe", { url, since: null, state_vector: NO_BYTES, live: true, ...more });
const create = (user, { url, access }) => user.call("create", { url, nonce: "first", schema: null, access, state: firstState(), invite: [], durable: true });
const join = ({ bob, url }) => subscribe(bob, url);
const joinWithYjs = ({ bob, room }) => sendUpdate({ bob, room, update: Y.encodeStateAsUpdate(new Y.Doc()) });

function joinWithHocuspocus({ bob, room }) {
  const socket = bob.socket(`/hocuspocus?identity=${bob.identity}`);
  const name = encoding.encode((out) => encoding.writeVarString(out, room));
  return new Promise((resolve, reject) => {
    const deny = (message) => reject(new Rejection({ code: 403, reason: "denied", message }));
    // An empty token, and sync step 1 with an empty state vector.
    socket.on("open", () => [[2, 0, 0], [0, 0, 1, 0]].forEach((bytes) => socket.send(Uint8Array.of(...name, ...bytes))));
    socket.on("message", (frame) => {
      const [type, step] = frame.subarray(name.length);
      if (step === 1 && type === 0) resolve();
      if (step === 1 && type === 2) deny(frame.toString());
    });
    socket.on("close", (code, message) => reject(new Rejection({ code: code - 4000, reason: "closed", message })));
  });
}

/** Has Ann name the cell's room as a subdocument of the guarded object. */
async function nameSubdocument({ ann, guarded, room, url }) {
  const doc = new Y.Doc();
  doc.getMap("data").set("inner", new Y.Doc({ guid: room }));
  await ann.http("POST", `${objectPath(guarded)}/update`, Y.encodeStateAsUpdate(doc));
  await until(() => ann.http("GET", objectPath(url)).then(({ parent }) => parent, () => false), "the subdocument's parent");
}

export const JOIN_ROWS = {
  creation: { creates: true, prepare: (cell) => create(cell.bob, cell) },
  "creation, and an update": {
    creates: true,
    async prepare(cell) {
      const { channel } = await create(cell.bob, cell);
      const doc = new Y.Doc();
      doc.getMap("data").set("answer", 1);
      const session = await cell.bob.session();
      const acknowledged = session.next(({ type }) => type === "ack");
      session.send("update", { channel, sequence: 1, relayed: false, update: Y.encodeStateAsUpdate(doc) });
      await acknowledged;
    },
  },
  "creation, repeated on a new connection": {
    creates: true,
    async prepare(cell) {
      await create(await cell.bob.connect(), cell).finally(() => cell.bob.close());
      await create(cell.bob, cell).catch((error) => (cell.column.denies && error.reason === "exists" ? undefined : Promise.reject(error)));
    },
  },
  "open of a missing object": { creates: true, prepare: (cell) => join(cell).catch(() => create(cell.bob, cell)) },
  "re-creation from a stored copy": {
    creates: true,
    async prepare(cell) {
      await cell.ann.http("POST", "/api/v1/objects", { url: cell.url });
      await join(cell).catch(() => {});
      await cell.ann.http("DELETE", objectPath(cell.url));
      await create(cell.bob, cell);
    },
  },
  subscription: { run: join },
  "earlier subscription": { prepare: join },
  "partial subscription": { run: ({ bob, url }) => bob.call("partial_subscribe", { url, since: null, state_vector: NO_BYTES, live: true, only: ["/note"] }) },
  "resumed subscription": {
    async prepare(cell) {
      cell.earlier = await subscribe(await cell.bob.connect(), cell.url).finally(() => cell.bob.close());
    },
    run: ({ bob, url, earlier }) => subscribe(bob, url, { since: earlier.position, state_vector: earlier.state_vector }),
  },
  invitation: { readers: "invited", prepare: ({ ann, bob, url }) => ann.http("POST", `${objectPath(url)}/invite`, { identity: bob.identity }), run: join },
  "accepted join request": {
    readers: "invited",
    async prepare(cell) {
      const { channel } = await subscribe(cell.ann, cell.url);
      const session = await cell.ann.session();
      await session.call("handle", { channel, actions: ["subscribe"] });
      const asked = session.next(({ type }) => type === "asked");
      const joined = join(cell);
      const { question } = await Promise.race([asked, joined]);
      cell.accept = () => (session.send("answer", { channel, question, ok: true, value: null, code: 0, reason: "", message: "" }), joined);
    },
    run: (cell) => cell.accept(),
  },
  transfer: {
    readers: "owner",
    prepare: ({ ann, bob, url }) => ann.http("POST", `${objectPath(url)}/transfer`, { to: bob.identity }),
    run: (cell) => cell.bob.call("take_over", { url: cell.url }).then(() => join(cell)),
  },
  "Yjs client": { run: joinWithYjs },
  "Yjs client that makes the room": { missing: true, prepare: ({ bob, room }) => sendUpdate({ bob, room, update: firstState() }) },
  "Hocuspocus client": { run: joinWithHocuspocus },
  subdocument: { inherits: true, run: (cell) => nameSubdocument(cell).then(() => joinWithYjs(cell)) },
  "subdocument that was open before it was named": {
    inherits: true,
    run: (cell) => joinWithYjs(cell).finally(() => nameSubdocument(cell)),
  },
};
