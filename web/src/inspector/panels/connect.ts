// Code that connects each kind of client to an object. It never contains the caller's token.
import { h } from "../../dom";
import { ANONYMOUS } from "../hub";
import type { Hub } from "../hub";
import { objectName, ROOM_PREFIX } from "../text";
import { copyButton } from "../widgets/form";
import { Tabs } from "../widgets/tabs";
import type { Panel } from "./panel";

const quote = JSON.stringify;
const shellWord = (text: string): string => (/^[\w%:/.@-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`);

/** The lines of each snippet, by its title. */
function sources(hub: Hub, url: string, root: string, appVersion: number): Record<string, (string | false)[]> {
  const { hasToken, socketUrl, httpUrl } = hub;
  const identity = hub.syncer.identity === ANONYMOUS ? "hyperty://example.org/alice" : hub.syncer.identity;
  const room = url.startsWith(ROOM_PREFIX) && !objectName(url).includes("://") ? objectName(url) : url;
  // y-websocket appends the name to its URL without encoding it.
  const roomInUrl = encodeURIComponent(room).replaceAll("%2F", "/");
  const query = root === "data" ? "" : `?root=${encodeURIComponent(root)}`;
  const caller = hasToken ? "" : ` --identity ${shellWord(identity)}`;
  const restUrl = `${httpUrl}api/v1/objects/${encodeURIComponent(url)}/data${query}`;
  const version = (prefix: string): string => (appVersion ? `${prefix}${appVersion}` : "");
  return {
    "y-websocket": [
      `import { WebsocketProvider } from "y-websocket";`,
      `import * as Y from "yjs";\n`,
      `const doc = new Y.Doc();`,
      `const provider = new WebsocketProvider(${quote(`${socketUrl}y`)}, ${quote(roomInUrl)}, doc, {`,
      `  params: { ${hasToken ? "token" : `identity: ${quote(identity)}`}${version(", app_version: ")} },`,
      `});`,
    ],
    Hocuspocus: [
      `import { HocuspocusProvider } from "@hocuspocus/provider";`,
      `import * as Y from "yjs";\n`,
      `const doc = new Y.Doc();`,
      `const provider = new HocuspocusProvider({`,
      `  url: ${quote(`${socketUrl}hocuspocus${hasToken ? "" : `?identity=${identity.replaceAll("%", "%25")}`}${version(`${hasToken ? "?" : "&"}app_version=`)}`)},`,
      `  name: ${quote(room)},`,
      `  document: doc,`,
      hasToken && `  token,`,
      `});`,
    ],
    JavaScript: [
      `import { Syncer } from "@syncline/client";\n`,
      `const syncer = new Syncer({ url: ${quote(socketUrl)}, ${hasToken ? "token" : `identity: ${quote(identity)}`}${version(", appVersion: ")} });`,
      `const object = await syncer.open(${quote(url)});`,
      `object.on("changed", (changes) => console.log(changes));`,
    ],
    "C++": [
      `#include <syncline/syncline.hpp>\n`,
      `syncline::Syncer syncer{{${hasToken ? `.hub = ${quote(socketUrl)}, .token = token` : `.identity = ${quote(identity)}, .hub = ${quote(socketUrl)}`}${version(", .app_version = ")}}};`,
      `auto object = syncer.open(${quote(url)}).get();`,
    ],
    Command: [
      `export SYNCLINE_HUB=${shellWord(socketUrl)}`,
      hasToken && `export SYNCLINE_TOKEN="$TOKEN"`,
      `syncline get ${url}${root === "data" ? "" : ` --root ${shellWord(root)}`}${caller}`,
    ],
    REST: [
      hasToken
        ? `curl -H "Authorization: Bearer $TOKEN" \\\n  ${shellWord(restUrl)}`
        : `curl ${shellWord(`${restUrl}${query ? "&" : "?"}identity=${identity.replaceAll("%", "%25")}`)}`,
    ],
  };
}

export function snippets(hub: Hub, url: string, root: string, appVersion = 0): HTMLElement {
  const all = sources(hub, url, root, appVersion);
  const titles = Object.keys(all);
  const show = (id: string): void => {
    const text = all[titles[Number(id)]!]!.filter(Boolean).join("\n");
    tabs.show(
      id,
      h(
        "div",
        { class: "snippet" },
        h("pre", { tabindex: 0 }, text),
        copyButton("Copy", () => text),
      ),
    );
  };
  const tabs = new Tabs(
    "Client",
    titles.map((label, id) => ({ id: String(id), label })),
    show,
  );
  show("0");
  return h(
    "div",
    { class: "snippets" },
    tabs.element,
    hub.hasToken && h("p", { class: "soft" }, "Supply the client's own token. Yours is never included."),
  );
}

export const connectPanel: Panel = ({ hub, about }) => {
  const root = Object.keys(about.roots).find((name) => name !== "data") ?? "data";
  return h(
    "div",
    { class: "page" },
    h("section", {}, h("h2", {}, "Connect to this object"), snippets(hub, about.url, root, about.min_app_version)),
  );
};
