# The layers: folder = target = namespace. This table is the only place that says which layer may use which:
# CMake links by it, and the test tidy.layers checks every #include against it.
#
# SYNCLINE_LAYERS            every layer, lowest first
# SYNCLINE_USES_<layer>      the layers it may include, besides base and whatever those may include
# SYNCLINE_FOLDER_<layer>    its folder
# SYNCLINE_PUBLIC_<layer>    the public headers (include/syncline/NAME.hpp) that belong to it

set(SYNCLINE_LAYERS
  base encoding schema crdt content doc editors object bus access query storage stored room table transport ssb peer
  webhook host sync hub adapters_os adapters_asio adapters_openssl adapters_sodium adapters_sqlite simulation syncline)
# Only the command links these, so programs that use the library need no NATS, libcurl or cmark-gfm.
set(SYNCLINE_COMMAND_LAYERS cluster adapters_cmark adapters_curl adapters_nats server)
list(APPEND SYNCLINE_LAYERS ${SYNCLINE_COMMAND_LAYERS})

# The layers of syncline::doc.
set(SYNCLINE_DOC_LAYERS base encoding crdt content doc)

set(SYNCLINE_USES_base "")
set(SYNCLINE_USES_encoding base)
set(SYNCLINE_USES_schema encoding)
set(SYNCLINE_USES_crdt encoding)
set(SYNCLINE_USES_content crdt)
set(SYNCLINE_USES_doc content)
set(SYNCLINE_USES_editors content)
set(SYNCLINE_USES_object content schema)
set(SYNCLINE_USES_bus encoding)
set(SYNCLINE_USES_access content bus)
set(SYNCLINE_USES_query access)
set(SYNCLINE_USES_storage base)
set(SYNCLINE_USES_stored object access storage bus)
set(SYNCLINE_USES_room editors query stored)
set(SYNCLINE_USES_table room)
set(SYNCLINE_USES_transport encoding)
set(SYNCLINE_USES_ssb encoding storage transport)
set(SYNCLINE_USES_peer table ssb)
set(SYNCLINE_USES_webhook stored transport)
set(SYNCLINE_USES_host table transport webhook)
set(SYNCLINE_USES_sync object query bus storage transport)
set(SYNCLINE_USES_hub host)
set(SYNCLINE_USES_adapters_os base)
set(SYNCLINE_USES_adapters_asio adapters_os transport)
set(SYNCLINE_USES_adapters_cmark editors)
set(SYNCLINE_USES_adapters_curl transport)
set(SYNCLINE_USES_adapters_openssl adapters_os access transport)
set(SYNCLINE_USES_adapters_sodium ssb)
set(SYNCLINE_USES_adapters_sqlite adapters_os storage)
set(SYNCLINE_USES_cluster host)
set(SYNCLINE_USES_adapters_nats cluster)
set(SYNCLINE_USES_simulation transport storage)
set(SYNCLINE_USES_syncline doc hub sync peer adapters_asio adapters_openssl adapters_sodium adapters_sqlite)
set(SYNCLINE_USES_server syncline adapters_nats)

# The NATS adapter exists only for Linux.
if(CMAKE_SYSTEM_NAME AND NOT LINUX)
  list(REMOVE_ITEM SYNCLINE_LAYERS adapters_nats)
  set(SYNCLINE_USES_server syncline cluster)
endif()

foreach(layer IN LISTS SYNCLINE_LAYERS)
  string(REPLACE "adapters_" "adapters/" folder ${layer})
  set(SYNCLINE_FOLDER_${layer} src/${folder})
  set(SYNCLINE_PUBLIC_${layer} "")
endforeach()
set(SYNCLINE_PUBLIC_base callback error handle log)
set(SYNCLINE_PUBLIC_encoding changes edit path record_path shape text_delta text_offsets value)
set(SYNCLINE_PUBLIC_content relative_position)
set(SYNCLINE_PUBLIC_doc doc doc_awareness doc_types doc_undo)
set(SYNCLINE_PUBLIC_object conflict counter data_object draft_base files live_text live_xml observer ordered_list set target tree)
set(SYNCLINE_PUBLIC_sync list_result sync_status)
set(SYNCLINE_PUBLIC_syncline chrono_values described described_values hold live_list nlohmann_json peer peer_commands pending
  syncer syncline undo_history versions)

# syncline_layer(NAME SOURCES file... [LINK lib...] [PUBLIC_LINK lib...])
#
# Defines the static library syncline_NAME of the folder this is called in, and its alias syncline::NAME. LINK:
# third-party libraries that no header of the layer shows. cmake/library.cmake defines syncline::syncline and
# syncline::doc.
function(syncline_layer name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK;PUBLIC_LINK" ${ARGN})
  set(target syncline_${name})
  add_library(${target} STATIC ${ARG_SOURCES})
  target_compile_features(${target} PUBLIC cxx_std_20)
  if(NOT name MATCHES "^(syncline|doc)$")
    add_library(syncline::${name} ALIAS ${target})
  endif()
  set_target_properties(${target} PROPERTIES EXPORT_NAME ${name})
  if(PROJECT_IS_TOP_LEVEL)
    target_include_directories(${target} PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/src>)
  endif()
  target_include_directories(${target} PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>)
  target_link_libraries(${target} PRIVATE $<BUILD_INTERFACE:syncline_flags> ${ARG_LINK} PUBLIC ${ARG_PUBLIC_LINK})
  foreach(used IN LISTS SYNCLINE_USES_${name})
    target_link_libraries(${target} PUBLIC syncline_${used})
  endforeach()
endfunction()
