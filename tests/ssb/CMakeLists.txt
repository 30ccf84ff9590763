# The ssb layer against stock Scuttlebutt peers and test suites from npm.
find_program(SYNCLINE_NODE node REQUIRED)

add_executable(ssb_driver driver.cpp)
target_link_libraries(ssb_driver PRIVATE syncline_flags syncline::adapters_asio syncline::adapters_sodium
                      syncline::adapters_sqlite)
add_executable(ssb_handshake handshake_driver.cpp)
target_link_libraries(ssb_handshake PRIVATE syncline_flags syncline::adapters_sodium)

foreach(role client server)
  add_test(NAME ssb.shs1_${role}
           COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/node_modules/shs1-test/test-${role}.js
                   $<TARGET_FILE:ssb_handshake> syncline)
  set_tests_properties(ssb.shs1_${role} PROPERTIES LABELS e2e TIMEOUT 120 PASS_REGULAR_EXPRESSION "Passed the ${role}")
endforeach()

foreach(script interop lan)
  add_test(NAME ssb.${script}
           COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/${script}.mjs $<TARGET_FILE:ssb_driver>)
  set_tests_properties(ssb.${script} PROPERTIES LABELS e2e TIMEOUT 180 SKIP_RETURN_CODE 77)
endforeach()
