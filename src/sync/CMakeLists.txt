syncline_layer(sync SOURCES
  recovery/conflict_resolver.cpp
  queue/journal.cpp
  queue/kept.cpp
  link.cpp
  queue/outbox.cpp pending_creation.cpp
  recovery/rebase.cpp
  recovery/recovery.cpp
  recovery/rejected_edits.cpp
  replica.cpp
  replica_kept.cpp
  replica_rebuild.cpp
  replica_store.cpp
  requests.cpp
  syncer.cpp
  syncer_kept.cpp
  syncer_objects.cpp
  syncer_open.cpp
  syncer_talks.cpp
  talk.cpp)
