# End to end: real programs, real sockets. Scripts of Node, which get the command under test as argument.
find_program(SYNCLINE_NODE node REQUIRED)
find_program(SYNCLINE_NPM npm REQUIRED)

# The client as the scripts import it, built once before all of them.
add_test(NAME client_js.build
         COMMAND ${SYNCLINE_NPM} run --silent build --workspace clients/js
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
set_tests_properties(client_js.build PROPERTIES LABELS e2e TIMEOUT 120 FIXTURES_SETUP client_js)

# Its own tests need no hub.
add_test(NAME client_js.unit
         COMMAND ${SYNCLINE_NODE} --test test/address.test.mjs test/assign.test.mjs test/codec.test.mjs test/connection.test.mjs
                 test/file_storage.test.mjs test/foresight.test.mjs test/observe.test.mjs test/ordered_list.test.mjs
                 test/parts.test.mjs
                 test/presence.test.mjs test/react.test.mjs test/refusals.test.mjs test/syncer.test.mjs test/view.test.mjs
                 test/undo.test.mjs
         WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}/clients/js)
set_tests_properties(client_js.unit PROPERTIES LABELS e2e TIMEOUT 120 FIXTURES_REQUIRED client_js)

# syncline_e2e(NAME [TIMEOUT seconds] [ARGS argument...]): runs NAME.mjs.
function(syncline_e2e name)
  cmake_parse_arguments(ARG "" "TIMEOUT" "ARGS" ${ARGN})
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 120)
  endif()
  add_test(NAME e2e.${name}
           COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/${name}.mjs ${SYNCLINE_RELEASE_TREE}/syncline ${ARG_ARGS}
           WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(e2e.${name} PROPERTIES LABELS e2e TIMEOUT ${ARG_TIMEOUT} FIXTURES_REQUIRED client_js
                       ENVIRONMENT SYNCLINE_E2E_TIMEOUT=${ARG_TIMEOUT})
endfunction()


include(cli.cmake)

include(cluster.cmake)

syncline_e2e(harness)
syncline_e2e(history)
syncline_e2e(hocuspocus)
syncline_e2e(hostile)
syncline_e2e(http)
syncline_e2e(inspect_routes)
syncline_e2e(nginx)
syncline_e2e(js_client)
syncline_e2e(js_compaction TIMEOUT 300)
syncline_e2e(js_edits)
syncline_e2e(js_flat)
syncline_e2e(js_foresight)
syncline_e2e(js_offline)
syncline_e2e(js_recoveries)
syncline_e2e(js_sessions)
syncline_e2e(js_tabs)
syncline_e2e(js_tentative)
syncline_e2e(js_views)
syncline_e2e(y_sweet)
syncline_e2e(y_websocket)
syncline_e2e(editors)
syncline_e2e(editor_formats)
syncline_e2e(editor_prose)
syncline_e2e(migration_leveldb)
syncline_e2e(yjs_clients TIMEOUT 300)
syncline_e2e(open_editors TIMEOUT 300)
set_property(TEST e2e.open_editors APPEND PROPERTY ENVIRONMENT SYNCLINE_FIRST_SEED=1)
add_executable(cpp_editor cpp_editor.cpp)
target_link_libraries(cpp_editor PRIVATE syncline_flags syncline::syncline)
syncline_e2e(cpp_editors ARGS $<TARGET_FILE:cpp_editor>)
syncline_e2e(real_clients TIMEOUT 300)
syncline_e2e(large_documents TIMEOUT 600)
syncline_e2e(heavy_use TIMEOUT 600)
syncline_e2e(kill9)
syncline_e2e(durability TIMEOUT 300)
syncline_e2e(workers TIMEOUT 300)
syncline_e2e(offline)
syncline_e2e(partial)
syncline_e2e(peers TIMEOUT 240)
syncline_e2e(peers_lan)
set_tests_properties(e2e.peers_lan PROPERTIES SKIP_RETURN_CODE 77)
syncline_e2e(peers_pub)
syncline_e2e(quotas)
syncline_e2e(rest)
syncline_e2e(openapi)
syncline_e2e(threads TIMEOUT 300)
syncline_e2e(compression)
syncline_e2e(tokens)
syncline_e2e(webhooks)
syncline_e2e(login)
syncline_e2e(login_keys)
syncline_e2e(login_tenants)
syncline_e2e(login_tokens)
syncline_e2e(operations)
syncline_e2e(hub_config)
syncline_e2e(hub_tls)
# Starts a browser: more than one at a time would starve the others.
syncline_e2e(page TIMEOUT 240)
syncline_e2e(js_frameworks TIMEOUT 240)
syncline_e2e(js_todo TIMEOUT 240)
syncline_e2e(js_reloads TIMEOUT 240)
syncline_e2e(inspector TIMEOUT 400)
syncline_e2e(inspector_scale TIMEOUT 400)
set_tests_properties(e2e.page e2e.js_frameworks e2e.js_todo e2e.js_reloads e2e.inspector e2e.inspector_scale e2e.cluster_inspector PROPERTIES PROCESSORS 2)
