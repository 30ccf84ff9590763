syncline_layer(stored SOURCES
  compaction_history.cpp credits.cpp event_outbox.cpp head.cpp invited.cpp object_state.cpp read_head.cpp
  stored_codec.cpp tail.cpp templates.cpp tombstone.cpp
  files/file_check.cpp files/file_search.cpp files/file_store.cpp
  history/archive.cpp history/changes.cpp history/check.cpp history/index.cpp history/replay.cpp history/settings.cpp
  memory/budget.cpp memory/share.cpp
  tenants/settings.cpp tenants/tenant.cpp tenants/tenants.cpp)
