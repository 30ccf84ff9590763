syncline_layer(room SOURCES
  creation.cpp eviction.cpp gate.cpp inspection.cpp job_queue.cpp list_excerpt.cpp protected_marks.cpp reads.cpp
  replication.cpp request_copy.cpp room.cpp room_compaction.cpp room_lifecycle.cpp room_rights.cpp services.cpp
  subdocuments.cpp visible_hub_rules.cpp
  files/file_rules.cpp files/files.cpp files/space_wait.cpp
  history/history.cpp history/query.cpp history/recorder.cpp
  lists/list_entry.cpp lists/list_notices.cpp lists/list_topics.cpp lists/query_row.cpp
  lists/small_fields.cpp lists/stored_row.cpp
  members/calls.cpp members/invitations.cpp members/people.cpp members/presence.cpp members/presence_relay.cpp
  members/subscribers.cpp members/views.cpp
  state/encoded_state.cpp state/room_log.cpp state/state_chunks.cpp
  write/capacity.cpp write/declared.cpp write/deletions.cpp write/edits.cpp write/equal_moves.cpp write/judgement.cpp
  write/operations.cpp write/partition.cpp write/pending_updates.cpp write/placement.cpp write/precondition.cpp
  write/read_rights.cpp write/revert.cpp write/schema_changes.cpp write/successors.cpp write/tenant_space.cpp
  write/write.cpp write/writes.cpp)
