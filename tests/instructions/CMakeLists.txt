# The instructions that the engine's main jobs take, of the command as users get it.
add_test(NAME instructions.main_jobs
  COMMAND ${SYNCLINE_NODE} ${PROJECT_SOURCE_DIR}/bench/instructions.mjs ${SYNCLINE_RELEASE_TREE}/syncline
  WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(instructions.main_jobs PROPERTIES LABELS instructions TIMEOUT 3600 SKIP_RETURN_CODE 77)
