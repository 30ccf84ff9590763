# All tests. `make test` runs those with the labels unit, property, sim and main. `make test-all` adds e2e, instructions,
# tidy, tools, install, release and docs.
include(CTest)

# What users get, for the tests that look from outside. `make test` builds it first.
set(SYNCLINE_RELEASE_TREE ${PROJECT_SOURCE_DIR}/build/release)

# The tests run briefly, so optimizing them would take longer than it saves. They link the product as it was built.
set(CMAKE_CXX_FLAGS_RELEASE -O0)
# Without this, g++ emits a function for each std::move and std::forward.
add_compile_options($<$<CXX_COMPILER_ID:GNU>:-ffold-simple-inlines>)
# The set-up of the tests may have installed mold after the product was built.
find_program(SYNCLINE_TESTS_MOLD mold)
if(SYNCLINE_TESTS_MOLD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  add_link_options(-fuse-ld=mold)
endif()

include(gtest.cmake)
foreach(layer base encoding schema crdt content doc editors object access bus query storage room transport ssb peer webhook host sync hub adapters simulation syncline browser_peer)
  add_subdirectory(unit/${layer})
endforeach()
if(SYNCLINE_C)
  add_subdirectory(unit/c)
endif()
foreach(kind property conformance sim e2e ledger crossings ssb react_native instructions tidy install release docs)
  add_subdirectory(${kind})
endforeach()
add_subdirectory(../clients/python/tests python)

foreach(tool cached_compile instructions reuse_object run_tests select_tests skip_passed system_packages unchanged_groups)
  add_test(NAME tools.${tool} COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/support/${tool}.test.mjs)
  set_tests_properties(tools.${tool} PROPERTIES LABELS tools TIMEOUT 600)
endforeach()

if(SYNCLINE_PRECOMPILED)
  syncline_precompile(plain)
  syncline_precompile(tests)
  target_link_libraries(precompiled_tests PRIVATE GTest::gtest)
  target_precompile_headers(precompiled_tests PRIVATE <gtest/gtest.h> <random>)
  syncline_use_precompiled_below(${CMAKE_CURRENT_SOURCE_DIR})
endif()
