# The line protocol of `syncline engine` beside yjs: random programs of requests, within SYNCLINE_PROPERTY_SECONDS.
add_test(NAME conformance.differ
  COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/differ.mjs $<TARGET_FILE:syncline_command> --groups format,xml,v2,undo,position,snapshot,subdoc)
set_tests_properties(conformance.differ PROPERTIES LABELS property)

# Fixed seeds, so that a rare difference does not fail an unrelated commit. `make soak` draws new ones.
add_test(NAME conformance.recoveries
  COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/random_recoveries.mjs ${SYNCLINE_RELEASE_TREE}/syncline)
set_tests_properties(conformance.recoveries PROPERTIES LABELS property FIXTURES_REQUIRED "client_js;client_python"
                     ENVIRONMENT "SYNCLINE_FIRST_SEED=1;SYNCLINE_SEEDS=25")

add_test(NAME conformance.undo
  COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/random_undo.mjs ${SYNCLINE_RELEASE_TREE}/syncline)
set_tests_properties(conformance.undo PROPERTIES LABELS property FIXTURES_REQUIRED "client_js;client_python"
                     ENVIRONMENT "SYNCLINE_FIRST_SEED=1;SYNCLINE_SEEDS=25")

add_test(NAME conformance.resumes
  COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/resumes.mjs ${SYNCLINE_RELEASE_TREE}/syncline --sample)
set_tests_properties(conformance.resumes PROPERTIES LABELS property FIXTURES_REQUIRED "client_js;client_python"
                     ENVIRONMENT "SYNCLINE_FIRST_SEED=1;SYNCLINE_SEEDS=8")

add_test(NAME conformance.recovery_table
         COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/recoveries.mjs ${SYNCLINE_RELEASE_TREE}/syncline)
set_tests_properties(conformance.recovery_table PROPERTIES LABELS e2e TIMEOUT 600
                     FIXTURES_REQUIRED "client_js;client_python")

add_test(NAME conformance.assignments
         COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/assignments.mjs ${SYNCLINE_RELEASE_TREE}/syncline
                 --driver $<TARGET_FILE:crossings_driver>)
set_tests_properties(conformance.assignments PROPERTIES LABELS e2e TIMEOUT 600
                     FIXTURES_REQUIRED "client_js;client_python" ENVIRONMENT "SYNCLINE_FIRST_SEED=1;SYNCLINE_SEEDS=8")
