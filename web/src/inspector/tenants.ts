// The tenants' usage, for an operator. It is hidden from others, and on a hub without tenants.
import { SynclineError } from "@syncline/client";
import { h } from "../dom";
import { bytes } from "../format";
import type { Hub } from "./hub";
import { fetchSample } from "./metrics";
import { poll } from "./schedule";
import { count, objectName } from "./text";
import { table, textInput } from "./widgets/form";
import { failure } from "./widgets/notice";

const POLL_MS = 10_000;
const ROWS_MAX = 100;
const COLUMNS = ["Tenant", "State", "Objects", "Total", "Documents", "History", "Files", "Memory"];

type Limited = "objects" | "total_bytes" | "memory_bytes";

interface Tenant extends Record<Limited | "stored_bytes" | "history_bytes" | "file_bytes", number> {
  name: string;
  limits: Record<Limited, number | null>;
}

const hasReached = (tenant: Tenant, limit: Limited): boolean => tenant[limit] >= (tenant.limits[limit] ?? Infinity);

function stateOf(tenant: Tenant): Node | string {
  if (hasReached(tenant, "total_bytes")) return h("strong", {}, "full");
  return hasReached(tenant, "objects") ? h("strong", {}, "no more objects") : "ok";
}

function rowOf(tenant: Tenant): (Node | string)[] {
  const withLimit = (name: Limited, print: (value: number) => string): string =>
    [tenant[name], tenant.limits[name] ?? []].flat().map(print).join(" of ");
  return [
    objectName(tenant.name),
    stateOf(tenant),
    withLimit("objects", (value) => value.toLocaleString("en")),
    withLimit("total_bytes", bytes),
    ...[tenant.stored_bytes, tenant.history_bytes, tenant.file_bytes].map(bytes),
    withLimit("memory_bytes", bytes),
  ];
}

/** Tenants at a limit first, and then the largest. */
function byUrgency(a: Tenant, b: Tenant): number {
  const rankOf = (tenant: Tenant): number => Number(hasReached(tenant, "total_bytes") || hasReached(tenant, "objects"));
  return rankOf(b) - rankOf(a) || b.total_bytes - a.total_bytes;
}

export function tenantsSection(hub: Hub): HTMLElement {
  const search = textInput("", "Find a tenant");
  search.ariaLabel = search.placeholder;
  const summary = h("p", { class: "soft" });
  const usage = table("Tenants", COLUMNS, []);
  const problem = h("div");
  const element = h("section", { class: "tenants" }, h("h2", {}, "Tenants"), summary, search, usage, problem);
  element.hidden = true;
  let tenants: Tenant[] = [];

  const draw = (): void => {
    const wanted = search.value.toLowerCase();
    const found = tenants.filter(({ name }) => objectName(name).toLowerCase().includes(wanted));
    const cut = found.length > ROWS_MAX ? `; ${ROWS_MAX} are listed, those at a limit and the largest` : "";
    summary.textContent = `${count(found.length, "tenant")}${cut}. Memory is that of this hub.`;
    // The outer element stays, with its focus and scroll position.
    usage.replaceChildren(...table("", COLUMNS, found.slice(0, ROWS_MAX).map(rowOf)).children);
  };
  search.addEventListener("input", draw);

  const isDenied = new AbortController();
  const refresh = async (): Promise<void> => {
    // Each request may make the hub count.
    if (!element.isConnected && !element.hidden) return;
    try {
      const reply = (await (await hub.fetch("tenants")).json()) as { tenants: Tenant[] };
      tenants = reply.tenants.sort(byUrgency);
      element.hidden = false;
      problem.replaceChildren();
      draw();
    } catch (error) {
      if (error instanceof SynclineError && error.code < 500) isDenied.abort();
      else problem.replaceChildren(failure("These figures are outdated", error));
    }
  };
  // A proxy may block the metrics. Then the request itself shows whether the hub has tenants.
  void fetchSample(hub)
    .catch(() => null)
    .then(async (sample) => {
      if (sample?.has("tenants") !== false) await poll(refresh, POLL_MS, isDenied.signal);
    });
  return element;
}
