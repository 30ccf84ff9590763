// REST requests and metrics of a hub that support.mjs or nats.mjs has started.
const httpUrl = (hub, path) => hub.url.replace(/^ws/, "http") + path;

export const objectPath = (url) => `/api/v1/objects/${encodeURIComponent(url)}`;

/** Requests of `hyperty://example.org/NAME`. Each resolves to the Response. */
export function restClient(hub, name) {
  const send = (method, path, body) =>
    fetch(httpUrl(hub, `${path}?identity=hyperty://example.org/${name}`), { method, body });
  return {
    send,
    create: (url) => send("POST", "/api/v1/objects", JSON.stringify({ url, access: "open" })),
    set: (url, key, value) => send("PUT", `${objectPath(url)}/data/${key}`, JSON.stringify(value)),
    remove: (url) => send("DELETE", objectPath(url)),
    read: async (url) => (await send("GET", `${objectPath(url)}/data`)).json(),
  };
}

/** The value of `syncline_NAME`, where NAME includes its labels; undefined if there is none. */
export async function metric(hub, name) {
  const lines = (await (await fetch(httpUrl(hub, "/metrics"))).text()).split("\n");
  const line = lines.find((one) => one.startsWith(`syncline_${name} `));
  return line && Number(line.split(" ").at(-1));
}
