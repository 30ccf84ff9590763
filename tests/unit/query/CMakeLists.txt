# Unit tests of query. tests/e2e/hub/query_vectors.mjs runs vectors.json in JavaScript.
syncline_test(unit_query LABEL unit SOURCES query_test.cpp LINK syncline::query)

include(${PROJECT_SOURCE_DIR}/fuzz/replay.cmake)
syncline_fuzz_replay(query LABEL unit LINK syncline::query)
