syncline_find_dependency(lz4 lz4.h)
syncline_find_dependency(zstd zstd.h)
syncline_layer(crdt SOURCES
  id.cpp
  awareness_codec.cpp
  update_codec.cpp
  wire.cpp
  wire_write.cpp
  update.cpp
  update_merge.cpp
  update_stream.cpp
  struct_store.cpp
  content.cpp
  sequence_index.cpp
  rollback.cpp
  running_transaction.cpp
  engine.cpp
  conflict_index.cpp
  integrate.cpp
  apply.cpp
  loader.cpp
  encode.cpp
  stored_state.cpp
  sleep.cpp
  transact.cpp
  subdocs.cpp
  collect.cpp
  events.cpp
  event_deltas.cpp
  read.cpp
  snapshot.cpp
  xml.cpp
  edit_map.cpp
  edit_list.cpp
  edit_text.cpp
  typing.cpp
  keystroke.cpp
  redo.cpp
  undo_manager.cpp
  relative_position.cpp
  attributes.cpp
  format_cursor.cpp
  rich_edit.cpp
  search_markers.cpp
  format_index.cpp
  formats.cpp
  delta.cpp
  excerpt.cpp inspect.cpp
  doc.cpp
  awareness.cpp
  memory_estimate.cpp
  pending_structs.cpp
  struct.cpp
  hot_keys.cpp
  id_map.cpp
  reapply.cpp
  rewrite.cpp
  squash.cpp
  harmful_removals.cpp
  tentative.cpp
  derived_containers.cpp
  moves.cpp
  source_aliases.cpp
  restoration.cpp
  succession.cpp
  copy.cpp
  unchanged.cpp
  json_comparison.cpp
  footprint.cpp
  shrinking_update.cpp
  LINK SynclineDependency::lz4 SynclineDependency::zstd)

# g++ 12 takes the members that a variant does not hold for uninitialized ones.
set_source_files_properties(event_deltas.cpp PROPERTIES
  COMPILE_OPTIONS $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
