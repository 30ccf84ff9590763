# Hubs on real NATS servers. Without a server the scripts exit with 77, which skips them.
set(cluster_tests cluster cluster_applications cluster_conditions cluster_editors cluster_errors cluster_history cluster_inspector
                  cluster_ledger cluster_lists cluster_login cluster_members cluster_moves cluster_operations cluster_schemas
                  cluster_operators cluster_space cluster_tenants cluster_webhooks)
foreach(name IN LISTS cluster_tests)
  syncline_e2e(${name})
endforeach()
add_test(NAME e2e.cluster_storage
         COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/cluster_storage.mjs $<TARGET_FILE:unit_adapters_nats>
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
foreach(name IN LISTS cluster_tests ITEMS cluster_storage)
  set_tests_properties(e2e.${name} PROPERTIES LABELS e2e TIMEOUT 400 FIXTURES_REQUIRED client_js
                       SKIP_RETURN_CODE 77 ENVIRONMENT SYNCLINE_E2E_TIMEOUT=400)
endforeach()
