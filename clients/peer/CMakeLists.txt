# The WebAssembly module of @syncline/peer. build.sh configures the project with Emscripten, which leads here.
set(SYNCLINE_LIBRARY_SOURCES "" CACHE PATH "The folder with the sources of libsodium, lz4 and libzstd")
set(CMAKE_POSITION_INDEPENDENT_CODE OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(SYNCLINE_PEER_OPTIMIZE "" CACHE STRING "The optimization flag")
add_compile_options(${SYNCLINE_PEER_OPTIMIZE} -fwasm-exceptions)
include(libraries.cmake)

set(layers base encoding schema crdt content editors object bus access query storage stored room table transport ssb peer
           webhook host adapters_sodium)
foreach(layer IN LISTS layers)
  add_subdirectory(${PROJECT_SOURCE_DIR}/${SYNCLINE_FOLDER_${layer}} ${layer})
endforeach()
include(${PROJECT_SOURCE_DIR}/cmake/optimization.cmake)

add_executable(core native/event_loop.cpp native/module.cpp native/page_network.cpp native/row_storage.cpp)
target_link_libraries(core PRIVATE syncline_flags syncline::peer syncline::host syncline::adapters_sodium embind)
target_link_options(core PRIVATE ${SYNCLINE_PEER_OPTIMIZE} -fwasm-exceptions --no-entry -sMODULARIZE -sEXPORT_ES6 -sENVIRONMENT=worker
  -sFILESYSTEM=0 -sALLOW_MEMORY_GROWTH -sINITIAL_HEAP=2MB
  # A page's Content-Security-Policy may forbid eval().
  -sDYNAMIC_EXECUTION=0
  # The limits on nesting assume a stack of this size.
  -sSTACK_SIZE=8MB
  # libc++ links 100 kB of tables for std::chars_format::fixed, which no source uses. Such a call would abort.
  LINKER:--wrap=_ZNSt3__220__d2fixed_buffered_nEPcS0_dj
  # tools/ports/setup.sh chooses the version of Binaryen.
  -Wno-version-check)
