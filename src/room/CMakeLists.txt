syncline_layer(room SOURCES
  room.cpp room_compaction.cpp room_lifecycle.cpp room_rights.cpp
  calls.cpp people.cpp presence_relay.cpp reads.cpp services.cpp write.cpp writes.cpp
  capacity.cpp creation.cpp deletions.cpp edits.cpp judgement.cpp placement.cpp precondition.cpp successors.cpp
  compaction_history.cpp encoded_state.cpp event_outbox.cpp gate.cpp head.cpp inspection.cpp invitations.cpp
  job_queue.cpp object_state.cpp presence.cpp replication.cpp room_log.cpp state_chunks.cpp subdocuments.cpp
  subscribers.cpp tail.cpp templates.cpp views.cpp
  directory.cpp families.cpp table.cpp table_damage.cpp table_outbox.cpp table_subdocuments.cpp
  history/archive.cpp history/changes.cpp history/check.cpp history/history.cpp history/index.cpp history/query.cpp
  history/recorder.cpp history/replay.cpp history/settings.cpp)
