# Unit tests of editors, and of content::assign_children, which it is built on.
syncline_test(unit_editors LABEL unit
              SOURCES assign_test.cpp conversion_limit_test.cpp document_test.cpp editor_schema_test.cpp markdown_test.cpp
                      slate_test.cpp xml_test.cpp
              LINK syncline::editors syncline::adapters_cmark)

include(${PROJECT_SOURCE_DIR}/fuzz/replay.cmake)
syncline_fuzz_replay(editor_document LABEL unit LINK syncline::editors)
syncline_fuzz_replay(markdown LABEL unit LINK syncline::adapters_cmark)
