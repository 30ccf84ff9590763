# The Python client, tested as the wheel that `make package` builds.
add_test(NAME client_python.build COMMAND ${PROJECT_SOURCE_DIR}/packaging/wheel.sh ${SYNCLINE_RELEASE_TREE})
set_tests_properties(client_python.build PROPERTIES LABELS unit TIMEOUT 1800 PROCESSORS 2 FIXTURES_SETUP client_python
                     REQUIRED_FILES ${SYNCLINE_RELEASE_TREE}/syncline)

set(environment PYTHONPATH=${SYNCLINE_RELEASE_TREE}/python/site SYNCLINE_COMMAND=${SYNCLINE_RELEASE_TREE}/syncline
                SYNCLINE_WHEELS=${SYNCLINE_RELEASE_TREE}/python/wheel)
foreach(name async bad_input closed_copies concurrent conditions containers cost data_keys data_loss device ecosystem enums file_timeouts files households installed intent lists members moves options property releases reports rights rules service strict_lists stuck_devices syncer texts threads tokens true_results undo_offline without_hub workspace)
  add_test(NAME client_python.${name}
           COMMAND ${PROJECT_SOURCE_DIR}/build/python/bin/pytest -q -p no:cacheprovider
                   ${CMAKE_CURRENT_SOURCE_DIR}/test_${name}.py)
  set_tests_properties(client_python.${name} PROPERTIES LABELS unit TIMEOUT 900 FIXTURES_REQUIRED client_python
                       ENVIRONMENT "${environment}")
endforeach()
set_tests_properties(client_python.installed PROPERTIES LABELS install)
