syncline_layer(table SOURCES
  directory.cpp families.cpp memory_watch.cpp table.cpp
  files/file_census.cpp files/file_sweep.cpp
  lists/audience.cpp lists/list_page.cpp lists/live_lists.cpp lists/reader_index.cpp lists/table_lists.cpp
  tasks/deletion.cpp tasks/head_edits.cpp tasks/history_erasure.cpp tasks/identity_erasure.cpp
  tasks/maintenance.cpp tasks/restore.cpp tasks/rewrite.cpp tasks/task.cpp tasks/usage.cpp)
