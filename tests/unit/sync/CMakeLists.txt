# Unit tests of sync.
syncline_test(unit_sync LABEL unit
  SOURCES awareness_test.cpp claims_test.cpp hocuspocus_test.cpp host_test.cpp journal_test.cpp kept_test.cpp line_test.cpp offline_test.cpp outbox_test.cpp schema_test.cpp session_test.cpp syncer_test.cpp talk_test.cpp tokens_test.cpp y_protocol_test.cpp
    y_session_test.cpp rights_test.cpp whole_transactions_test.cpp back_pressure_test.cpp
  LINK syncline::sync)

include(${PROJECT_SOURCE_DIR}/fuzz/replay.cmake)
syncline_fuzz_replay(awareness LABEL unit LINK syncline::sync)
