# Test programs that use GoogleTest.
find_package(GTest REQUIRED)
include(GoogleTest)
file(REMOVE_RECURSE ${PROJECT_BINARY_DIR}/test_programs)
# The programs that `make test` runs.
add_custom_target(basic_tests)

add_library(test_source_path STATIC ${CMAKE_CURRENT_LIST_DIR}/support/source_path.cpp)
target_compile_definitions(test_source_path PRIVATE SYNCLINE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")
target_link_libraries(test_source_path PRIVATE syncline_flags)

# syncline_test(NAME LABEL kind SOURCES file... LINK target...)
#
# One GoogleTest binary, one ctest test per TEST(). A suite that finds no test fails. `TIMEOUT none`: what tools/run_tests.sh
# is told, for tests that run as long as they are asked to.
function(syncline_test name)
  cmake_parse_arguments(ARG "" "LABEL;TIMEOUT" "SOURCES;LINK" ${ARGN})
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 900)
  endif()
  add_executable(${name} ${ARG_SOURCES})
  add_dependencies(basic_tests ${name})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR}/tests)
  target_link_libraries(${name} PRIVATE syncline_flags ${ARG_LINK} test_source_path GTest::gtest GTest::gtest_main)
  set(timeout TIMEOUT ${ARG_TIMEOUT})
  if(ARG_TIMEOUT STREQUAL "none")
    set(timeout)
  endif()
  gtest_discover_tests(${name} DISCOVERY_TIMEOUT 300 PROPERTIES LABELS ${ARG_LABEL} ${timeout})
  # Lets tools/select_tests.py find a test before its program is built.
  list(TRANSFORM ARG_SOURCES PREPEND ${CMAKE_CURRENT_SOURCE_DIR}/)
  file(GENERATE OUTPUT ${PROJECT_BINARY_DIR}/test_programs/${name}.txt CONTENT "$<TARGET_FILE:${name}>\n$<JOIN:${ARG_SOURCES},\n>\n")
endfunction()
