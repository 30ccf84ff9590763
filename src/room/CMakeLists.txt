syncline_layer(room SOURCES
  creation.cpp deletions.cpp edits.cpp gate.cpp head.cpp invitations.cpp judgement.cpp placement.cpp successors.cpp object_state.cpp presence.cpp room.cpp
  room_outputs.cpp room_people.cpp room_questions.cpp room_rights.cpp room_writes.cpp subdocuments.cpp table.cpp table_damage.cpp directory.cpp families.cpp table_subdocuments.cpp tail.cpp
  history/history.cpp history/archive.cpp history/changes.cpp history/check.cpp history/index.cpp history/query.cpp history/replay.cpp
  history/settings.cpp room_history.cpp
  precondition.cpp capacity.cpp room_log.cpp subscribers.cpp
  event_outbox.cpp table_outbox.cpp
  encoded_state.cpp job_queue.cpp room_jobs.cpp state_chunks.cpp
  inspection.cpp room_inspect.cpp
  compaction_history.cpp room_compaction.cpp replication.cpp room_replication.cpp)
