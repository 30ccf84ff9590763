# Syncline as users get it. Each script works in a temporary directory outside the checkout and installs nothing.
function(syncline_install_test name)
  add_test(NAME install.${name}
           COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/${name}.mjs ${SYNCLINE_RELEASE_TREE}/syncline)
  set_tests_properties(install.${name} PROPERTIES LABELS install FIXTURES_REQUIRED client_js ${ARGN})
endfunction()

syncline_install_test(client_loading TIMEOUT 600)
syncline_install_test(client_size TIMEOUT 300)
syncline_install_test(configure TIMEOUT 300)
syncline_install_test(docs TIMEOUT 600 RESOURCE_LOCK browser)
# It compiles the whole library again if build/release has other flags.
syncline_install_test(git TIMEOUT 2400)
syncline_install_test(packages TIMEOUT 900)
syncline_install_test(symbols TIMEOUT 300)
# client_jest.mjs and oldest_yjs.mjs download packages, and peer_size.mjs needs the smallest build, so `make soak` runs them.
