# syncline_private_boost(NAME RESULT)
#
# Sets RESULT to the compile definitions that rename Boost's symbols, from boost to NAME. A program may have a Boost of
# another version or configuration, and the linker would mix the two. tests/install/symbols.mjs finds a missing name.
function(syncline_private_boost name result)
  # The last two switch off includes whose paths the renaming would change.
  set(definitions boost=${name} BOOST_ASIO_DISABLE_BOOST_DATE_TIME BOOST_NO_USER_CONFIG)
  # Since Boost 1.91, this is part of the names of Asio's C functions.
  list(APPEND definitions BOOST_ASIO_VERSION_NAMESPACE=${name}_asio)
  # Asio's C functions, and its namespaces outside boost.
  foreach(global detail_posix_thread_function signal_handler
                 handler_alloc_helpers handler_cont_helpers handler_invoke_helpers
                 prefer_fn query_fn require_concept_fn require_fn
                 execution_bulk_execute_fn execution_connect_fn execution_execute_fn execution_schedule_fn
                 execution_set_done_fn execution_set_error_fn execution_set_value_fn execution_start_fn execution_submit_fn)
    list(APPEND definitions boost_asio_${global}=${name}_asio_${global})
  endforeach()
  set(${result} ${definitions} PARENT_SCOPE)
endfunction()
