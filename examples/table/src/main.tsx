// Connects to the hub, and opens the table. Each value of ?rows= has a table of its own.
import { SyncerProvider, useObject, useSyncer } from "@syncline/client/react";
import { StrictMode, useEffect } from "react";
import { createRoot } from "react-dom/client";
import { addSamples } from "./model";
import type { Stock } from "./model";
import { Table } from "./table";

const hub = import.meta.env.VITE_HUB ?? "ws://127.0.0.1:4455";
const count = Number(new URLSearchParams(location.search).get("rows")) || 2000;

function App() {
  const { object, error } = useObject<Stock>(useSyncer(), `stock-${count}`, { initial: { rows: {} }, access: "open" });
  useEffect(() => {
    if (object) addSamples(object, count);
  }, [object]);
  if (error) return <p role="alert">{hub}: {error.message}</p>;
  return object ? <Table object={object} /> : <p>Connecting to {hub}…</p>;
}

createRoot(document.getElementById("root")!).render(
  <StrictMode>
    <SyncerProvider url={hub} identity="hyperty://example.org/alice">
      <App />
    </SyncerProvider>
  </StrictMode>,
);
