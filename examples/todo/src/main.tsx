import { indexedDbStorage, Syncer } from "@syncline/client";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { App } from "./app";

const syncer = new Syncer({
  url: import.meta.env.VITE_HUB ?? "ws://127.0.0.1:4455",
  identity: "hyperty://example.org/alice",
  storage: indexedDbStorage("todos"),
});

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <App syncer={syncer} />
  </StrictMode>,
);
