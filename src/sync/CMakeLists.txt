syncline_layer(sync SOURCES
  recovery/conflict_resolver.cpp
  queue/confirmed_state.cpp
  queue/journal.cpp
  queue/kept.cpp
  flushes.cpp
  link.cpp
  queue/outbox.cpp
  queue/pending_edits.cpp
  pending_creation.cpp
  recovery/foreseen_denials.cpp
  recovery/overtaken_groups.cpp
  recovery/overtaken_moves.cpp
  recovery/overtaken_removals.cpp
  recovery/overtaken_writes.cpp
  recovery/rebase.cpp recovery/unseen_parts.cpp
  recovery/rebuild_cause.cpp
  recovery/recovery.cpp
  recovery/undone_edits.cpp
  recovery/rejected_amounts.cpp
  recovery/rejected_edits.cpp recovery/rejection_groups.cpp
  replica.cpp
  replica_lifecycle.cpp
  replica_store.cpp
  requests.cpp
  syncer.cpp
  syncer_kept.cpp
  syncer_objects.cpp
  syncer_open.cpp
  syncer_talks.cpp
  talk.cpp
  talks.cpp
  transfer_window.cpp
  transfers.cpp
  value_updates.cpp
  watched_lists.cpp
  write_rights.cpp
  absent_parts.cpp)
