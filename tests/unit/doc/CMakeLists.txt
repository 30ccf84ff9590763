# Unit tests of the engine's public API. They link nothing else.
syncline_test(unit_doc LABEL unit SOURCES doc_test.cpp LINK syncline::doc)

include(${PROJECT_SOURCE_DIR}/tests/example.cmake)
syncline_example(engine_example ${PROJECT_SOURCE_DIR}/docs/guides/engine.md LINK syncline::doc)
