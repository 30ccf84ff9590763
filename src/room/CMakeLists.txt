syncline_layer(room SOURCES
  room.cpp room_compaction.cpp room_lifecycle.cpp room_rights.cpp members/calls.cpp members/people.cpp
  members/presence_relay.cpp reads.cpp request_copy.cpp list_excerpt.cpp write/revert.cpp services.cpp write/write.cpp write/writes.cpp write/capacity.cpp creation.cpp
  write/deletions.cpp write/edits.cpp write/equal_moves.cpp write/judgement.cpp write/placement.cpp write/precondition.cpp
  write/declared.cpp write/partition.cpp write/operations.cpp write/pending_updates.cpp write/read_rights.cpp
  write/successors.cpp state/compaction_history.cpp state/credits.cpp state/encoded_state.cpp state/event_outbox.cpp gate.cpp
  state/head.cpp inspection.cpp table/invitations.cpp job_queue.cpp state/object_state.cpp members/presence.cpp
  replication.cpp state/room_log.cpp state/state_chunks.cpp table/subdocuments.cpp members/subscribers.cpp
  state/tail.cpp state/templates.cpp members/views.cpp table/directory.cpp table/families.cpp table/table.cpp
  table/table_damage.cpp table/table_outbox.cpp table/table_subdocuments.cpp history/archive.cpp history/changes.cpp
  history/check.cpp history/history.cpp history/index.cpp history/query.cpp history/recorder.cpp history/replay.cpp
  history/settings.cpp files/file_check.cpp files/file_store.cpp files/file_sweep.cpp files/files.cpp
  files/file_census.cpp files/file_search.cpp lists/audience.cpp lists/reader_index.cpp
  lists/list_entry.cpp lists/list_notices.cpp lists/list_page.cpp lists/list_topics.cpp lists/live_lists.cpp lists/table_lists.cpp
  files/space_wait.cpp visible_hub_rules.cpp write/schema_changes.cpp state/invited.cpp
  maintenance/history_erasure.cpp maintenance/identity_erasure.cpp maintenance/maintenance.cpp maintenance/restore.cpp
  maintenance/rewrite.cpp maintenance/stored_codec.cpp maintenance/task.cpp maintenance/usage.cpp
  memory/budget.cpp memory/share.cpp table/table_memory.cpp)
