# The ledger: no edit is lost to another write. README.md explains it.
add_executable(ledger_writer writer.cpp)
target_link_libraries(ledger_writer PRIVATE syncline_flags syncline::syncline)

add_test(NAME ledger.model COMMAND ${SYNCLINE_NODE} --test ${CMAKE_CURRENT_SOURCE_DIR}/model.test.mjs)
set_tests_properties(ledger.model PROPERTIES LABELS e2e TIMEOUT 120)

# Fixed seeds, so that a rare fault does not fail an unrelated commit. `make soak` draws new ones.
function(syncline_ledger name scripts seeds)
  add_test(NAME ledger.${name}
           COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/ledger.mjs ${SYNCLINE_RELEASE_TREE}/syncline ${scripts}
                   $<TARGET_FILE:ledger_writer>
           WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(ledger.${name} PROPERTIES LABELS e2e TIMEOUT 600 FIXTURES_REQUIRED "client_js;client_python"
                       ENVIRONMENT "SYNCLINE_FIRST_SEED=1;SYNCLINE_SEEDS=${seeds}")
endfunction()

foreach(profile writes partial recovery core leaving defaults releases members restores sign_outs stuck)
  syncline_ledger(${profile} ${profile} 8)
endforeach()
# Their seeds wait real seconds, or restore the hub.
foreach(profile devices lost_objects tenants)
  syncline_ledger(${profile} ${profile} 3)
endforeach()
# It runs every script in the file.
syncline_ledger(regressions ${CMAKE_CURRENT_SOURCE_DIR}/regressions.jsonl 1)

add_executable(ledger_device workspace/device.cpp)
target_link_libraries(ledger_device PRIVATE syncline_flags syncline::syncline)
foreach(language javascript python c cpp)
  add_test(NAME ledger.workspace_${language}
           COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/workspace.mjs ${SYNCLINE_RELEASE_TREE}/syncline ${language}
                   $<TARGET_FILE:ledger_device>
           WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(ledger.workspace_${language} PROPERTIES LABELS e2e TIMEOUT 600
                       FIXTURES_REQUIRED "client_js;client_python" ENVIRONMENT "SYNCLINE_FIRST_SEED=1;SYNCLINE_SEEDS=3")
endforeach()

add_test(NAME ledger.peers
         COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/peers.mjs ${SYNCLINE_RELEASE_TREE}/syncline
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(ledger.peers PROPERTIES LABELS e2e TIMEOUT 600 FIXTURES_REQUIRED "client_js;client_python"
                     ENVIRONMENT "SYNCLINE_FIRST_SEED=1;SYNCLINE_SEEDS=8")

add_test(NAME ledger.peers_browser
         COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/peers.mjs ${SYNCLINE_RELEASE_TREE}/syncline
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(ledger.peers_browser PROPERTIES LABELS e2e TIMEOUT 600 SKIP_RETURN_CODE 77
                     FIXTURES_REQUIRED "client_js;client_python;browser_peer"
                     ENVIRONMENT "SYNCLINE_BROWSER=1;SYNCLINE_FIRST_SEED=1;SYNCLINE_SEEDS=2")

# A member is kicked by an owner whom it knows to be removed, and the founder upholds that kick.
add_test(NAME ledger.peers_upheld_kick
         COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/peers.mjs ${SYNCLINE_RELEASE_TREE}/syncline
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(ledger.peers_upheld_kick PROPERTIES LABELS e2e TIMEOUT 600 FIXTURES_REQUIRED "client_js;client_python"
                     ENVIRONMENT "SYNCLINE_FIRST_SEED=156;SYNCLINE_SEEDS=1")
