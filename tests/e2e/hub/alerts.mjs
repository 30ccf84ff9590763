// The rule file for Prometheus: promtool accepts it, each alert fires on its fault, and the hub has its metrics.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import test from "node:test";
import { parse, stringify } from "yaml";
import { temporaryDirectory } from "../support/support.mjs";

const FILE = resolve("packaging/prometheus/syncline.rules.yml");
const { rules } = parse(readFileSync(FILE, "utf8")).groups[0];
const promtool = (...words) => execFileSync("tools/promtool.sh", words, { encoding: "utf8" });

/** For each alert: its series while all is well, and during its fault. They have a sample a minute, for two hours. */
const SERIES = {
  SynclineDown: { up: ["1x120", "1x100 0x20"] },
  SynclineNotReady: { 'probe_success{job="syncline-readyz"}': ["1x120", "1x100 0x20"] },
  SynclineDiskFillingUp: { 'node_filesystem_avail_bytes{mountpoint="/"}': ["1000000-1x120", "1000000-1000x120"] },
  SynclineWritesFail: { syncline_store_failures_total: ["3x120", "3x118 4x2"] },
  SynclineDatabaseGrowsFast: { syncline_database_bytes: ["0+1000000x120", "0+1000000x60 60000000+100000000x60"] },
  SynclineObjectDamaged: { syncline_damaged_loads_total: ["1x120", "0x115 1x5"] },
  SynclineMemoryHigh: { syncline_memory_bytes: ["60x110 90x10", "90x120"], syncline_memory_limit_bytes: ["100x120", "100x120"] },
  SynclineMemoryRefusals: { syncline_memory_refusals_total: ["5x120", "0+1x120"] },
  SynclineObjectNearlyFull: { syncline_objects_nearly_full: ["0x120", "1x120"] },
  SynclineTenantFull: { syncline_tenants_full: ["0x115 1x5", "1x120"] },
  SynclineConnectionsNearLimit: { syncline_connections: ["80x120", "95x120"], syncline_connections_limit: ["100x120", "100x120"] },
  SynclineLoginsRejected: { syncline_logins_rejected_total: ["0+60x120", "0+1x108 108+600x12"] },
  SynclineCertificateExpires: { syncline_tls_certificate_expiry_timestamp_seconds: ["5000000x120", "500000x120"] },
  SynclineWebhookBacklogGrows: { syncline_webhook_backlog: ["5x120", "0+1x120"] },
  SynclineClusterHubMissing: { syncline_cluster_hubs: ["2x120", "1x120"], up: ["1x120", "1x120"], 'up{job="syncline",instance="b"}': ["1x120", "1x120"] },
};

test("promtool accepts the file", () => {
  assert.match(promtool("check", "rules", FILE), new RegExp(`SUCCESS: ${rules.length} rules found`));
});

test("each alert fires during its fault, and none while all is well", () => {
  const tests = rules.flatMap(({ alert }) => [0, 1].map((isFaulty) => ({
    name: `${alert}, ${isFaulty ? "faulty" : "well"}`,
    interval: "1m",
    input_series: Object.entries(SERIES[alert]).map(([name, values]) => ({ series: name.includes("{") ? name : `${name}{job="syncline"}`, values: values[isFaulty] })),
    promql_expr_test: [{
      expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
      eval_time: "2h",
      exp_samples: isFaulty ? [{ labels: `{alertname="${alert}"}`, value: 1 }] : [],
    }],
  })));
  const file = join(temporaryDirectory(), "tests.yml");
  writeFileSync(file, stringify({ rule_files: [FILE], tests }));
  assert.match(promtool("test", "rules", file), /SUCCESS/);
});

test("the rules use metrics that a hub has, and cover those of the checklist", () => {
  const metricsIn = (text) => new Set(Array.from(text.matchAll(/syncline_(\w+)/g), ([, name]) => name));
  const used = metricsIn(rules.map(({ expr }) => expr).join(" "));
  const source = readFileSync("src/hub/metrics.cpp", "utf8");
  assert.deepEqual([...used].filter((name) => !source.includes(`page.begin("${name}"`)), []);
  assert.deepEqual([...metricsIn(readFileSync("docs/guides/production.md", "utf8"))].sort(), [...used].sort());
});
