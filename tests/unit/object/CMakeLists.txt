# Unit tests of object.
syncline_test(unit_object LABEL unit
  SOURCES collections_test.cpp conflicts_test.cpp copies_test.cpp data_object_test.cpp described_test.cpp drafts_test.cpp executor_test.cpp live_object_test.cpp mirror.cpp observe_test.cpp observer_test.cpp observe_places_test.cpp schema_test.cpp
          members_test.cpp pin_test.cpp reading_test.cpp rollback_test.cpp
  LINK syncline::object)
# Apart, because these must compile without described.hpp.
syncline_test(unit_object_api LABEL unit
  SOURCES changes_test.cpp everyday_test.cpp invalid_members_test.cpp keyed_records_test.cpp moves_test.cpp node_tree_test.cpp ordered_list_test.cpp resume_context_test.cpp rich_text_test.cpp
  LINK syncline::object)
syncline_test(property_object LABEL property TIMEOUT none
  SOURCES mirror.cpp object_property_test.cpp
  LINK syncline::object)

include(${PROJECT_SOURCE_DIR}/tests/example.cmake)
syncline_example(described_example ${PROJECT_SOURCE_DIR}/docs/guides/objects.md LINK syncline::object)
