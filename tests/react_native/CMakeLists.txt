# The JavaScript client in Hermes (README.md). It exits with 77 where Metro or Hermes cannot run.
add_test(NAME react_native.client
         COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/client.mjs ${SYNCLINE_RELEASE_TREE}/syncline
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(react_native.client PROPERTIES LABELS e2e TIMEOUT 1200 FIXTURES_REQUIRED client_js SKIP_RETURN_CODE 77
                     ENVIRONMENT SYNCLINE_E2E_TIMEOUT=1200)
