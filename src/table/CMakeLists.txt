syncline_layer(table SOURCES
  directory.cpp families.cpp memory_watch.cpp table.cpp
  files/file_census.cpp files/file_sweep.cpp
  lists/audience.cpp lists/list_page.cpp lists/list_rounds.cpp lists/list_space.cpp lists/live_lists.cpp
  lists/reader_index.cpp lists/table_lists.cpp lists/watched_topics.cpp
  queries/query_cache.cpp queries/query_page.cpp queries/query_scan.cpp queries/ranking.cpp
  queries/row_cache.cpp queries/scan_turns.cpp queries/unloaded_reads.cpp
  tasks/deletion.cpp tasks/head_edits.cpp tasks/history_erasure.cpp tasks/identity_erasure.cpp
  tasks/maintenance.cpp tasks/purge.cpp tasks/restore.cpp tasks/rewrite.cpp tasks/task.cpp tasks/usage.cpp
  tenants/tenant_census.cpp tenants/tenant_count.cpp)
