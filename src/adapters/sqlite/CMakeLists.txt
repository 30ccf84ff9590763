find_package(SQLite3 REQUIRED)
syncline_layer(adapters_sqlite
  SOURCES commit_pacer.cpp disk_space.cpp log_drain.cpp
          crc32c.cpp database.cpp file_lock.cpp files.cpp maintenance.cpp names.cpp object_sizes.cpp query_rows.cpp reader.cpp
          repair.cpp rows.cpp salvage.cpp schema.cpp sqlite_storage.cpp upkeep.cpp wipe.cpp writer.cpp hocuspocus_file.cpp
  LINK SQLite::SQLite3)
