syncline_test(unit_peer LABEL unit
  SOURCES bad_input_test.cpp co_owners_test.cpp copies_test.cpp entry_test.cpp files_test.cpp first_uses_test.cpp ledger_test.cpp
    own_edits_test.cpp recovery_test.cpp relay_test.cpp restarts_test.cpp restores_test.cpp
    sharing_test.cpp slow_links_test.cpp tickets_test.cpp households_test.cpp notices_test.cpp
  LINK syncline::peer syncline::host syncline::sync syncline::simulation syncline::adapters_sodium)

include(${PROJECT_SOURCE_DIR}/fuzz/replay.cmake)
foreach(target peer_entry peer_message)
  syncline_fuzz_replay(${target} LABEL unit LINK syncline::peer syncline::adapters_sodium)
endforeach()
