syncline_layer(syncline SOURCES
  ask_identity.cpp
  client.cpp
  conditional_writes.cpp
  file_user.cpp
  holding.cpp
  hub_route.cpp
  late_shutdown.cpp
  live_list.cpp
  local_files.cpp
  local_peer.cpp
  named_requests.cpp
  object_files.cpp
  peer_commands.cpp
  runtime.cpp
  secret_file.cpp
  syncer.cpp
  syncer_async.cpp
  syncer_history.cpp
  syncer_members.cpp
  syncer_talks.cpp
  token_source.cpp
  encryption/data_cipher.cpp
  encryption/encrypted_storage.cpp
  encryption/rekey_data.cpp
  undo/carried_steps.cpp
  undo/collection_maps.cpp
  undo/moved_in.cpp
  undo/moves_back.cpp
  undo/shared_records.cpp
  undo/undo_history.cpp)
# In an object file of its own, a linker leaves it and the whole peer out of programs that use no peer.
# The same holds for the table that only the bindings use.
set_source_files_properties(local_peer.cpp named_requests.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
