# The manual: its links lead somewhere, and its code runs (README.md).
function(syncline_docs_test name script)
  add_test(NAME docs.${name} COMMAND ${SYNCLINE_NODE} ${CMAKE_CURRENT_SOURCE_DIR}/${script}.test.mjs ${ARGN}
           WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(docs.${name} PROPERTIES LABELS docs TIMEOUT 600)
endfunction()

syncline_docs_test(links links)
syncline_docs_test(manual manual)
syncline_docs_test(steps steps)
syncline_docs_test(types types)
syncline_docs_test(readme page ${SYNCLINE_RELEASE_TREE}/syncline README.md)
syncline_docs_test(tutorial page ${SYNCLINE_RELEASE_TREE}/syncline docs/tutorial.md)
syncline_docs_test(partial page ${SYNCLINE_RELEASE_TREE}/syncline docs/guides/partial.md)
syncline_docs_test(recipes page ${SYNCLINE_RELEASE_TREE}/syncline docs/guides/access-recipes.md)
syncline_docs_test(conditions page ${SYNCLINE_RELEASE_TREE}/syncline docs/guides/conditional-writes.md)
syncline_docs_test(lists page ${SYNCLINE_RELEASE_TREE}/syncline docs/guides/lists.md)
syncline_docs_test(files page ${SYNCLINE_RELEASE_TREE}/syncline docs/guides/files.md)
syncline_docs_test(offline offline ${SYNCLINE_RELEASE_TREE}/syncline)
syncline_docs_test(design page ${SYNCLINE_RELEASE_TREE}/syncline docs/guides/design.md)
syncline_docs_test(production page ${SYNCLINE_RELEASE_TREE}/syncline docs/guides/production.md)
syncline_docs_test(presence presence ${SYNCLINE_RELEASE_TREE}/syncline)
syncline_docs_test(migration migration ${SYNCLINE_RELEASE_TREE}/syncline)
set_tests_properties(docs.types docs.readme docs.tutorial docs.partial docs.recipes docs.conditions
                     docs.lists docs.files docs.offline docs.design docs.presence docs.migration PROPERTIES FIXTURES_REQUIRED client_js)
syncline_docs_test(programs programs ${SYNCLINE_RELEASE_TREE}/syncline)
set_tests_properties(docs.programs PROPERTIES FIXTURES_REQUIRED "client_js;client_python")
# These start a browser.
set_tests_properties(docs.tutorial docs.migration PROPERTIES RESOURCE_LOCK browser)
