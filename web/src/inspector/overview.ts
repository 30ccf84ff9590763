// The page of the hub itself: its metrics, its tenants, and how to connect to it.
import { h } from "../dom";
import type { Hub } from "./hub";
import { metricsCharts } from "./metrics";
import { snippets } from "./panels/connect";
import { tenantsSection } from "./tenants";
import { ROOM_PREFIX } from "./text";

export function overview(hub: Hub): HTMLElement {
  return h(
    "article",
    { class: "page" },
    h(
      "header",
      {},
      h("a", { class: "back", href: "#" }, "‹ Objects"),
      h("h1", { tabindex: -1 }, hub.httpUrl.replace(/^\w+:\/\/|\/$/g, "")),
    ),
    h(
      "section",
      {},
      h("h2", {}, "Metrics"),
      h("p", { class: "soft" }, "This hub, every two seconds while the page is open."),
      metricsCharts(hub),
    ),
    tenantsSection(hub),
    h("section", {}, h("h2", {}, "Connect a client"), snippets(hub, `${ROOM_PREFIX}my-room`, "data")),
  );
}
