# The ledger: no edit is lost to another write. README.md explains it.
add_executable(ledger_writer writer.cpp)
target_link_libraries(ledger_writer PRIVATE syncline_flags syncline::syncline)

add_test(NAME ledger.model COMMAND ${SYNCLINE_NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/model.test.mjs)
set_tests_properties(ledger.model PROPERTIES LABELS e2e TIMEOUT 120)
