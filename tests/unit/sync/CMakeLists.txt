# Unit tests of sync.
syncline_test(unit_sync LABEL unit
  SOURCES awareness_test.cpp journal_test.cpp kept_test.cpp line_test.cpp offline_test.cpp outbox_test.cpp schema_test.cpp syncer_test.cpp talk_test.cpp tentative_test.cpp tokens_test.cpp rights_test.cpp
          rebase_test.cpp recovery_test.cpp requests_test.cpp slow_devices_test.cpp closed_copies_test.cpp foreseen_violations_test.cpp
          copy_index_test.cpp stuck_devices_test.cpp
  LINK syncline::sync syncline::host syncline::syncline)

include(${PROJECT_SOURCE_DIR}/fuzz/replay.cmake)
syncline_fuzz_replay(awareness LABEL unit LINK syncline::sync)
