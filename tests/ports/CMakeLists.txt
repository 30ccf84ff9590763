# The tests of another platform or standard library, which tools/ports/run.sh builds and runs.
#
# GoogleTest is compiled from source for the target. Test code is not optimized, which halves its compile time.
set(SYNCLINE_GTEST_SOURCE /usr/src/googletest/googletest CACHE PATH "The sources of GoogleTest")
add_compile_options(-O0)
add_library(port_gtest STATIC ${SYNCLINE_GTEST_SOURCE}/src/gtest-all.cc ${SYNCLINE_GTEST_SOURCE}/src/gtest_main.cc)
target_include_directories(port_gtest SYSTEM PUBLIC ${SYNCLINE_GTEST_SOURCE}/include PRIVATE ${SYNCLINE_GTEST_SOURCE})
if(APPLE)
  # After <math.h>, zig's <float.h> defines nothing.
  target_compile_definitions(port_gtest PUBLIC FLT_MAX=__FLT_MAX__ DBL_MAX=__DBL_MAX__)
endif()
add_library(port_source_path STATIC ../support/source_path.cpp)
target_compile_definitions(port_source_path PRIVATE SYNCLINE_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

# The folders that are added below name it.
add_custom_target(basic_tests)

# As in tests/CMakeLists.txt, but one ctest test per binary, because an emulator starts slowly. Under QEMU, a death
# test cannot start its child.
function(syncline_test name)
  cmake_parse_arguments(ARG "" "LABEL" "SOURCES;LINK" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_include_directories(${name} PRIVATE ${PROJECT_SOURCE_DIR}/tests)
  target_link_libraries(${name} PRIVATE syncline_flags ${ARG_LINK} port_source_path port_gtest)
  set_target_properties(${name} PROPERTIES UNITY_BUILD_BATCH_SIZE 6)
  add_test(NAME ${name} COMMAND ${name} --gtest_brief=1 --gtest_filter=-*DeathTest*)
  set_tests_properties(${name} PROPERTIES ENVIRONMENT "SYNCLINE_FIRST_SEED=1;SYNCLINE_SEEDS=10")
endfunction()

syncline_test(port_library SOURCES library_test.cpp LINK syncline::syncline)
add_subdirectory(../unit/encoding encoding)
# On Linux, the usual tests cover the C API.
if(SYNCLINE_C AND NOT LINUX)
  add_subdirectory(../unit/c c)
endif()
if(NOT SYNCLINE_COMMAND)
  return()
endif()

find_package(SQLite3 REQUIRED)
set(adapters ../unit/adapters)
syncline_test(port_adapters
  SOURCES ${adapters}/os_test.cpp ${adapters}/faulty_vfs.cpp ${adapters}/sqlite_storage_test.cpp
  LINK syncline::adapters_sqlite SQLite::SQLite3)
# These take minutes in QEMU, and ARM64 has the type sizes and system calls of x86-64.
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  add_subdirectory(../unit/crdt crdt)
  syncline_test(port_network
    SOURCES ${adapters}/asio_executor_test.cpp ${adapters}/asio_network_test.cpp ${adapters}/worker_pool_test.cpp
    LINK syncline::adapters_asio)
endif()

find_package(Boost REQUIRED)
add_executable(ledger_writer ../ledger/writer.cpp)
target_link_libraries(ledger_writer PRIVATE syncline_flags syncline::syncline Boost::headers)
