# End to end: real programs, real sockets. Scripts of Node, which get the command under test as argument.
find_program(SYNCLINE_NODE node REQUIRED)

# The client as the scripts import it, built once before all of them.
add_test(NAME client_js.build COMMAND make --silent build/client_js.done WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(client_js.build PROPERTIES LABELS unit TIMEOUT 1800 FIXTURES_SETUP client_js)

# Its own tests need no hub.
file(GLOB client_js_tests CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/clients/js/test/*.test.mjs)
foreach(script ${client_js_tests})
  get_filename_component(name ${script} NAME_WE)
  add_test(NAME client_js.${name} COMMAND ${SYNCLINE_NODE} ${script}
           WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/clients/js)
  set_tests_properties(client_js.${name} PROPERTIES LABELS unit TIMEOUT 900 FIXTURES_REQUIRED client_js)
endforeach()

# syncline_e2e(FOLDER NAME... [ARGS argument...]): each NAME becomes the test e2e.NAME, which runs FOLDER/NAME.mjs.
# A script exits with 77, and so is skipped, if it lacks a NATS server, Emscripten or network namespaces.
function(syncline_e2e folder)
  cmake_parse_arguments(ARG "" "" "ARGS" ${ARGN})
  # It only ends a hang. On two busy cores, a browser test takes several minutes.
  set(timeout 600)
  foreach(name IN LISTS ARG_UNPARSED_ARGUMENTS)
    add_test(NAME e2e.${name}
             COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/${folder}/${name}.mjs ${SYNCLINE_RELEASE_TREE}/syncline ${ARG_ARGS}
             WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
    set_tests_properties(e2e.${name} PROPERTIES LABELS e2e TIMEOUT ${timeout} FIXTURES_REQUIRED client_js SKIP_RETURN_CODE 77
                         ENVIRONMENT SYNCLINE_E2E_TIMEOUT=${timeout})
  endforeach()
endfunction()

# `make soak` runs the scripts that are not listed here.
syncline_e2e(support harness)

syncline_e2e(cli
  cli_access cli_arguments cli_bench cli_compact cli_data_key cli_demo cli_engine cli_files cli_hub cli_import
  cli_members cli_objects cli_proxy cli_schema cli_storage cli_tls cli_warnings operators)

syncline_e2e(cluster
  cluster cluster_applications cluster_conditions cluster_editors cluster_errors cluster_history cluster_inspector
  cluster_lists cluster_login cluster_members cluster_moves cluster_operations cluster_operators cluster_schemas
  cluster_space cluster_tenants cluster_webhooks)
add_test(NAME e2e.cluster_storage
         COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/cluster/cluster_storage.mjs $<TARGET_FILE:unit_adapters_nats>
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(e2e.cluster_storage PROPERTIES LABELS e2e TIMEOUT 400 FIXTURES_REQUIRED client_js SKIP_RETURN_CODE 77
                     ENVIRONMENT SYNCLINE_E2E_TIMEOUT=400)

syncline_e2e(hub
  alerts compression conditions conversions disk_space durability editor_formats editor_prose editor_readmes editors
  file_links file_rights file_totals file_transfers files first_members full_device groups history history_rules
  hocuspocus hostile http hub_config hub_tls inspect_routes inspector inspector_scale kill9 large_documents list_index
  live_lists login login_keys login_tenants login_tokens members memory migration_leveldb nginx offline old_shape
  open_editors openapi operations page partial queries query_model query_vectors quotas read_only_editors real_clients
  rest rights rule_values rule_versions rules second_version stored_rows tagged_bytes tenants threads tokens webhooks
  workers y_sweet y_websocket yjs_clients)
add_executable(cpp_editor hub/cpp_editor.cpp)
target_link_libraries(cpp_editor PRIVATE syncline_flags syncline::syncline)
syncline_e2e(hub cpp_editors ARGS $<TARGET_FILE:cpp_editor>)
set_property(TEST e2e.open_editors APPEND PROPERTY ENVIRONMENT SYNCLINE_FIRST_SEED=1)

syncline_e2e(js
  attached_files device_model device_upgrade device_writes
  js_blocked_tabs js_browser_storage js_client js_compaction js_creations js_duplicates js_editor_document
  js_editor_pages js_editor_rebuilds js_edits js_flat js_foresight js_frameworks js_full_storage js_hooks js_indexeddb
  js_input js_intent js_lost_acks js_lost_grants js_lost_objects js_media js_moves js_offline js_page_presence
  js_react js_react_18 js_recovery_cost js_refill js_reloads js_resume js_rewind js_second_rebuild js_server_rendering
  js_sessions js_shut_out js_sign_out js_storage_faults js_storages js_stored_edits js_table js_tabs js_tentative js_todo
  js_true_results js_typing js_values js_views local_lists sync_status)
set_property(TEST e2e.device_model APPEND PROPERTY ENVIRONMENT SYNCLINE_FIRST_SEED=1 SYNCLINE_SEEDS=12)
syncline_e2e(js js_kanban ARGS ${PROJECT_SOURCE_DIR}/build/python/bin/python)
set_property(TEST e2e.js_kanban APPEND PROPERTY FIXTURES_REQUIRED client_python)
set_property(TEST e2e.js_kanban APPEND PROPERTY ENVIRONMENT PYTHONPATH=${SYNCLINE_RELEASE_TREE}/python/site)

syncline_e2e(peers
  gossip_port peers peers_files peers_households peers_lan peers_losses peers_merging peers_pub)
# Without Emscripten, the build and its tests are skipped.
add_test(NAME browser_peer.build COMMAND ${PROJECT_SOURCE_DIR}/clients/peer/build.sh)
set_tests_properties(browser_peer.build PROPERTIES LABELS e2e TIMEOUT 3600 PROCESSORS 2 SKIP_RETURN_CODE 77
                     FIXTURES_SETUP browser_peer)
foreach(name browser_peer browser_peer_guide browser_peer_storage browser_peer_todo)
  syncline_e2e(peers ${name})
  set_tests_properties(e2e.${name} PROPERTIES FIXTURES_REQUIRED "client_js;browser_peer" RESOURCE_LOCK browser)
endforeach()

# The main job, for `make test`: programs share an object through a hub, also offline and across its crash.
set_tests_properties(e2e.cli_demo e2e.js_client e2e.rest e2e.y_websocket e2e.offline e2e.kill9 PROPERTIES LABELS main)
# These start a browser: more than one at a time would starve the others.
foreach(name cluster_inspector inspector inspector_scale js_blocked_tabs js_browser_storage js_editor_pages js_frameworks
             js_full_storage js_input js_kanban js_media js_page_presence js_refill js_reloads js_sign_out js_stored_edits js_table js_todo page)
  set_tests_properties(e2e.${name} PROPERTIES RESOURCE_LOCK browser)
endforeach()
