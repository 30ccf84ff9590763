# Unit tests of crdt.
syncline_test(unit_crdt LABEL unit
  SOURCES
    id_test.cpp
    item_test.cpp
    listeners_test.cpp
    loader_test.cpp
    update_test.cpp
    update_pieces_test.cpp
    golden_test.cpp
    scenario.cpp
    doc_test.cpp
    transaction_test.cpp
    overwrite_test.cpp
    typing_test.cpp
    event_test.cpp
    pending_test.cpp position_set_test.cpp
    reimplementations_test.cpp
    rich_text_test.cpp
    model_test.cpp
    hostile_test.cpp
    conflicts_test.cpp
    snapshot_test.cpp
    stored_state_test.cpp
    update_v2_test.cpp
    relative_position_test.cpp
    undo_manager_test.cpp
    long_text_test.cpp
    keystroke_test.cpp
    client_map_test.cpp
    struct_test.cpp
    remote_overwrite_test.cpp
    hot_keys_test.cpp
    compaction_test.cpp
    indexes_test.cpp
    copy_test.cpp
    unchanged_test.cpp
  LINK syncline::content)

syncline_test(unit_engine_lines LABEL unit SOURCES lines_test.cpp LINK syncline_json_lines)

include(${PROJECT_SOURCE_DIR}/tests/example.cmake)
syncline_example(crdt_readme ${PROJECT_SOURCE_DIR}/src/crdt/README.md LINK syncline::crdt)

include(${PROJECT_SOURCE_DIR}/fuzz/replay.cmake)
syncline_fuzz_replay(relative_position LABEL unit LINK syncline::crdt)
foreach(target id_map snapshot state_vector stored_state tentative update_v1 update_v2)
  syncline_fuzz_replay(${target} LABEL unit LINK syncline::crdt)
endforeach()
syncline_fuzz_replay(engine_lines LABEL unit LINK syncline_json_lines)
