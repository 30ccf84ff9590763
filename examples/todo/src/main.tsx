import { indexedDbStorage } from "@syncline/client";
import { SyncerProvider } from "@syncline/client/react";
import { StrictMode } from "react";
import { createRoot } from "react-dom/client";
import { App } from "./app";

const hub = import.meta.env.VITE_HUB ?? "ws://127.0.0.1:4455";

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <SyncerProvider url={hub} identity="hyperty://example.org/alice" storage={indexedDbStorage("todos")}>
      <App />
    </SyncerProvider>
  </StrictMode>,
);
