# Unit tests of schema.
syncline_test(unit_schema LABEL unit SOURCES check_test.cpp compile_test.cpp keywords_test.cpp partial_test.cpp pattern_test.cpp
  LINK syncline::schema)

include(${PROJECT_SOURCE_DIR}/fuzz/replay.cmake)
syncline_fuzz_replay(schema LABEL unit LINK syncline::schema)
