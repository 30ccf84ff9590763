// The page's syncer. The query string names the hub.
import { Syncer } from "@syncline/client";

export const syncer = new Syncer({ url: new URLSearchParams(location.search).get("hub"), identity: "hyperty://example.org/ann" });
