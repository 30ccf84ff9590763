# Tables that test where features meet. README.md explains them.
add_executable(crossings_driver data/drivers/driver.cpp)
target_link_libraries(crossings_driver PRIVATE syncline_flags syncline::syncline)

foreach(setting hub host peers)
  add_test(NAME crossings.data_${setting}
           COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/data.mjs ${SYNCLINE_RELEASE_TREE}/syncline
                   --driver $<TARGET_FILE:crossings_driver> --sample ^${setting}/)
  set_tests_properties(crossings.data_${setting} PROPERTIES LABELS e2e TIMEOUT 600
                       FIXTURES_REQUIRED "client_js;client_python")
endforeach()

foreach(table devices guards_defaults)
  add_test(NAME crossings.${table}
           COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/${table}.mjs ${SYNCLINE_RELEASE_TREE}/syncline
                   --driver $<TARGET_FILE:crossings_driver>)
  set_tests_properties(crossings.${table} PROPERTIES LABELS e2e TIMEOUT 600
                       FIXTURES_REQUIRED "client_js;client_python")
endforeach()

foreach(table guards recipes write_options)
  add_test(NAME crossings.${table}
           COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/${table}.mjs ${SYNCLINE_RELEASE_TREE}/syncline)
  set_tests_properties(crossings.${table} PROPERTIES LABELS e2e TIMEOUT 600 FIXTURES_REQUIRED client_js)
endforeach()

foreach(host cluster syncer)
  add_test(NAME crossings.guards_${host}
           COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/guards.mjs ${SYNCLINE_RELEASE_TREE}/syncline ${host})
  set_tests_properties(crossings.guards_${host} PROPERTIES LABELS e2e TIMEOUT 600)
endforeach()
set_tests_properties(crossings.guards_cluster PROPERTIES FIXTURES_REQUIRED client_js SKIP_RETURN_CODE 77)
set_tests_properties(crossings.guards_syncer PROPERTIES FIXTURES_REQUIRED "client_js;client_python")
