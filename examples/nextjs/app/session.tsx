// One syncer for each user, which connects only in the browser.
"use client";
import { indexedDbStorage } from "@syncline/client";
import { SyncerProvider } from "@syncline/client/react";
import type { ReactNode } from "react";

export function Session({ hub, user, children }: { hub: string; user: string; children: ReactNode }) {
  return (
    <SyncerProvider url={hub} identity={`hyperty://example.org/${user}`} storage={indexedDbStorage("notes")}>
      {children}
    </SyncerProvider>
  );
}
