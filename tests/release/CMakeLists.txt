# The programs of the last release and the stored data of every release (README.md), checked against the release build.
set(command ${SYNCLINE_RELEASE_TREE}/syncline)
set(here ${CMAKE_CURRENT_SOURCE_DIR})
set(node ${SYNCLINE_NODE} --no-warnings --loader ${here}/client_react.mjs)
set(python ${PROJECT_SOURCE_DIR}/build/python/bin/python)

# syncline_release_test(NAME FIXTURES command...)
function(syncline_release_test name fixtures)
  add_test(NAME release.${name} COMMAND ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  # The scripts read their data from $CASES/../release/COMMIT.
  set_tests_properties(release.${name} PROPERTIES LABELS release TIMEOUT 600 FIXTURES_REQUIRED "${fixtures}" SKIP_RETURN_CODE 77
                       ENVIRONMENT "CASES=${here};PYTHONPATH=${SYNCLINE_RELEASE_TREE}/python/site")
endfunction()

# Programs.
syncline_release_test(f2090e4c.surface client_js bash ${here}/f2090e4c/surface.sh ${command})
syncline_release_test(f2090e4c.cli "" bash ${here}/f2090e4c/cli.sh ${command})
syncline_release_test(f2090e4c.api client_js ${SYNCLINE_NODE} ${here}/api.mjs ${command} ${here}/f2090e4c)
syncline_release_test(f2090e4c.python client_python ${python} ${here}/f2090e4c/api.py ${command})
syncline_release_test(f2090e4c.basics client_js ${node} ${here}/f2090e4c/basics.mjs ${command})
syncline_release_test(f2090e4c.client client_js ${node} ${here}/f2090e4c/client.mjs ${command})
syncline_release_test(c_abi client_js ${SYNCLINE_NODE} ${here}/c_abi.mjs ${command})

# Stored data. The first release had no cluster and no JavaScript storage.
syncline_release_test(2d07478.stored "" bash ${here}/2d07478/stored.sh ${command})
foreach(commit e2d1f60 6f027db f9685c9 d91775e 5254dcf afa57e5 f2090e4c)
  syncline_release_test(${commit}.stored "" bash ${here}/with_nats.sh bash ${here}/${commit}/stored.sh ${command})
  syncline_release_test(${commit}.stored_js client_js ${node} ${here}/${commit}/stored.mjs ${command})
endforeach()
foreach(commit 6f027db f9685c9 d91775e 5254dcf afa57e5 f2090e4c)
  syncline_release_test(${commit}.stored_python client_python ${python} ${here}/${commit}/stored.py ${command})
endforeach()
set_tests_properties(release.6f027db.stored release.afa57e5.stored release.f2090e4c.stored PROPERTIES RESOURCE_LOCK port_24627)

syncline_release_test(f2090e4c.stored_sqlite client_js ${SYNCLINE_NODE} ${here}/f2090e4c/stored_sqlite.mjs ${command})
syncline_release_test(f2090e4c.stored_browser_peer "client_js;browser_peer"
                      ${SYNCLINE_NODE} ${here}/f2090e4c/stored_browser_peer.mjs ${command})
set_tests_properties(release.f2090e4c.stored_browser_peer PROPERTIES RESOURCE_LOCK browser)
