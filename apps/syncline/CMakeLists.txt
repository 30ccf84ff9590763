# The `syncline` command.
find_package(CLI11 REQUIRED)

# The JSON Lines front of the engine; needs no more than the engine.
add_library(syncline_json_lines STATIC
  json_lines/document.cpp json_lines/operations.cpp json_lines/positions.cpp json_lines/request.cpp json_lines/session.cpp
  json_lines/undo.cpp json_lines/updates.cpp json_lines/values.cpp)
target_include_directories(syncline_json_lines PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(syncline_json_lines PRIVATE syncline_flags PUBLIC syncline::content)

add_executable(syncline_command
  bulk_import.cpp bulk_run.cpp command_line.cpp connection.cpp schema.cpp
  bulk_maintenance.cpp erase_identity.cpp partial_restore.cpp tenants.cpp
  document_upload.cpp engine.cpp files.cpp forms.cpp history.cpp hub.cpp import_sources.cpp kept.cpp main.cpp
  maintenance.cpp objects.cpp page_table.cpp pages.cpp peer_copy.cpp peers.cpp people.cpp policy.cpp progress_bar.cpp
  table.cpp temporary_directory.cpp temporary_peer.cpp terminal.cpp token.cpp transfer.cpp unused_files.cpp watch.cpp watch_list.cpp
  arguments/arguments.cpp arguments/files.cpp arguments/objects.cpp arguments/peers.cpp arguments/people.cpp arguments/programs.cpp)
target_include_directories(syncline_command PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
syncline_embed(syncline_command "${SYNCLINE_WEB_DIST}")
set_target_properties(syncline_command PROPERTIES OUTPUT_NAME syncline RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR})
set_source_files_properties(arguments/arguments.cpp PROPERTIES
  COMPILE_DEFINITIONS SYNCLINE_VERSION="${PROJECT_VERSION}")
target_link_libraries(syncline_command PRIVATE
  syncline_flags syncline_json_lines syncline::access syncline::adapters_cmark syncline::adapters_curl syncline::bus syncline::server CLI11::CLI11)

if(WIN32)
  enable_language(RC)
  target_sources(syncline_command PRIVATE windows/syncline.rc)
endif()
if(NOT LINUX)
  target_sources(syncline_command PRIVATE linux_only.cpp)
  return()
endif()

# The engine's benchmarks: recordings in, CPU times out.
find_package(ZLIB REQUIRED)
add_library(syncline_bench STATIC
  bench/access_jobs.cpp bench/crdt_benchmarks.cpp bench/hub_jobs.cpp bench/hub_load.cpp bench/jobs.cpp bench/measure.cpp
  bench/object_jobs.cpp bench/recorded_jobs.cpp bench/recording.cpp bench/replica.cpp bench/table_jobs.cpp bench/tombstones.cpp bench/yjs_load.cpp)
target_include_directories(syncline_bench PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(syncline_bench PRIVATE syncline_flags ZLIB::ZLIB PUBLIC syncline::room syncline_syncline)

target_sources(syncline_command PRIVATE
  cluster.cpp cluster_backup.cpp
  bench/engine_command.cpp bench/history_command.cpp bench/hub_command.cpp bench/peers_command.cpp
  demo/cluster.cpp demo/demo.cpp demo/headless.cpp demo/machine.cpp demo/parts.cpp demo/peers.cpp demo/story.cpp)
target_link_libraries(syncline_command PRIVATE syncline_bench syncline::adapters_nats)
