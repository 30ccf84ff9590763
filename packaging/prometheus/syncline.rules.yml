# Alerts for Syncline's hubs. docs/guides/production.md says how to load them.
#
# They assume that Prometheus scrapes each hub's /metrics in the job "syncline".
groups:
  - name: syncline
    rules:
      - alert: SynclineDown
        expr: up{job="syncline"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The hub does not answer.

      # It needs the blackbox exporter, with each hub's /readyz in the job "syncline-readyz".
      - alert: SynclineNotReady
        expr: probe_success{job="syncline-readyz"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The hub cannot serve. /readyz names the reason.

      # It needs the node exporter. Replace the mount points with the one that holds your data.
      - alert: SynclineDiskFillingUp
        expr: predict_linear(node_filesystem_avail_bytes{mountpoint=~"/|/var|/var/lib/syncline"}[6h], 24 * 3600) < 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: At this pace, the disk is full within a day.

      - alert: SynclineWritesFail
        expr: increase(syncline_store_failures_total[5m]) > 0
        labels: {severity: critical}
        annotations:
          summary: Writes are not being stored. The log has the cause.

      - alert: SynclineDatabaseGrowsFast
        expr: >-
          delta(syncline_database_bytes[1h]) > 1e9
          and delta(syncline_database_bytes[1h]) > 5 * delta(syncline_database_bytes[24h] offset 1h) / 24
        labels: {severity: warning}
        annotations:
          summary: The database has grown by over 1 GB in an hour, five times as fast as the day before.

      - alert: SynclineObjectDamaged
        expr: increase(syncline_damaged_loads_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: An object is damaged. The log names it.

      - alert: SynclineMemoryHigh
        expr: syncline_memory_bytes > 0.7 * syncline_memory_limit_bytes
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The objects in use nearly fill the hub's memory.

      - alert: SynclineMemoryRefusals
        expr: increase(syncline_memory_refusals_total[5m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Requests are being rejected for lack of memory, on the hub or within a tenant's limit.

      - alert: SynclineObjectNearlyFull
        expr: syncline_objects_nearly_full > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: An object needs compaction or splitting.

      - alert: SynclineTenantFull
        expr: syncline_tenants_full > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A tenant's edits wait on its devices. The log names the tenant.

      - alert: SynclineConnectionsNearLimit
        expr: syncline_connections > 0.9 * syncline_connections_limit
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: New clients will soon get 503.

      - alert: SynclineLoginsRejected
        expr: >-
          rate(syncline_logins_rejected_total[5m]) > 0.1
          and rate(syncline_logins_rejected_total[5m]) > 5 * rate(syncline_logins_rejected_total[1h] offset 15m)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Rejected logins have jumped. A key, an issuer or a clock may be wrong.

      - alert: SynclineCertificateExpires
        expr: syncline_tls_certificate_expiry_timestamp_seconds - time() < 14 * 24 * 3600
        labels: {severity: warning}
        annotations:
          summary: The certificate expires within two weeks. Its renewal or the SIGHUP has failed.

      - alert: SynclineWebhookBacklogGrows
        expr: min_over_time(syncline_webhook_backlog[15m]) > max_over_time(syncline_webhook_backlog[15m] offset 30m)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A webhook receiver is failing, or too slow.

      - alert: SynclineClusterHubMissing
        expr: syncline_cluster_hubs < on (job) group_left () count by (job) (up{job="syncline"})
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: This hub sees fewer members than Prometheus scrapes.
