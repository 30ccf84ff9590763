# What each release promised (README.md), checked against the release build.
set(command ${SYNCLINE_RELEASE_TREE}/syncline)
set(here ${CMAKE_CURRENT_SOURCE_DIR})

# syncline_release_test(NAME FIXTURE command...)
function(syncline_release_test name fixture)
  add_test(NAME release.${name} COMMAND ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  # The scripts read their data from $CASES/../release/COMMIT.
  set_tests_properties(release.${name} PROPERTIES LABELS release TIMEOUT 600 FIXTURES_REQUIRED "${fixture}" SKIP_RETURN_CODE 77
                       ENVIRONMENT "CASES=${here};PYTHONPATH=${SYNCLINE_RELEASE_TREE}/python/site")
endfunction()

syncline_release_test(2d07478.api client_js ${SYNCLINE_NODE} ${here}/api.mjs ${command} ${here}/2d07478 --hub)
syncline_release_test(2d07478.cli "" bash ${here}/2d07478/cli.sh ${command})
syncline_release_test(2d07478.stored "" bash ${here}/2d07478/stored.sh ${command})
syncline_release_test(2d07478.client client_js ${SYNCLINE_NODE} ${here}/2d07478/client.mjs ${command})

set(node_with_react ${SYNCLINE_NODE} --no-warnings --loader ${here}/client_react.mjs)
foreach(commit e2d1f60 6f027db f9685c9 d91775e 5254dcf afa57e5)
  syncline_release_test(${commit}.surface client_js bash ${here}/${commit}/surface.sh ${command})
  syncline_release_test(${commit}.stored "" bash ${here}/with_nats.sh bash ${here}/${commit}/stored.sh ${command})
  syncline_release_test(${commit}.client_storage client_js ${node_with_react} ${here}/${commit}/stored.mjs ${command})
endforeach()
set_tests_properties(release.6f027db.stored release.afa57e5.stored PROPERTIES RESOURCE_LOCK port_24627)

foreach(commit 6f027db f9685c9 d91775e 5254dcf afa57e5)
  syncline_release_test(${commit}.api client_js ${SYNCLINE_NODE} ${here}/api.mjs ${command} ${here}/${commit})
  syncline_release_test(${commit}.python client_python ${PROJECT_SOURCE_DIR}/build/python/bin/python ${here}/${commit}/api.py ${command})
endforeach()
foreach(commit f9685c9 d91775e 5254dcf afa57e5)
  syncline_release_test(${commit}.client client_js ${node_with_react} ${here}/${commit}/client.mjs ${command})
endforeach()
syncline_release_test(c_abi client_js ${SYNCLINE_NODE} ${here}/c_abi.mjs ${command})

# The C++ tests of the releases that own_tests.mjs has unpacked: those that include no internal header themselves,
# and implement no executor.
file(GLOB releases ${PROJECT_BINARY_DIR}/own_tests/*)
foreach(release ${releases})
  cmake_path(GET release FILENAME commit)
  file(GLOB candidates ${release}/tests/unit/doc/*.cpp ${release}/tests/unit/object/*.cpp ${release}/tests/unit/syncline/*.cpp)
  set(sources)
  foreach(source ${candidates})
    file(STRINGS ${source} internal REGEX "^#include \"(base|content|crdt|object|sync)/|Guard enter\\(\\) override")
    if(NOT internal)
      list(APPEND sources ${source})
    endif()
  endforeach()
  file(GLOB support ${release}/tests/support/source_path.cpp)
  add_executable(own_tests_${commit} EXCLUDE_FROM_ALL ${sources} ${support})
  target_include_directories(own_tests_${commit} PRIVATE ${release}/tests ${here}/moved_headers)
  target_compile_definitions(own_tests_${commit} PRIVATE SYNCLINE_SOURCE_DIR="${release}"
                             SYNCLINE_TREES="${release}/tests/conformance/trees.json")
  target_link_libraries(own_tests_${commit} PRIVATE syncline_flags syncline::syncline syncline::server GTest::gtest_main)
endforeach()
