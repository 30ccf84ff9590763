# The extension module syncline._native. pip builds it through scikit-build-core.
#
# It uses the library's internal headers, so the library must come from this checkout. By default it is compiled here.
# SYNCLINE_PREFIX names an installed static build of it instead.
cmake_minimum_required(VERSION 3.25)
project(SynclinePython LANGUAGES CXX)

get_filename_component(checkout ${CMAKE_CURRENT_SOURCE_DIR}/../.. ABSOLUTE)
if(NOT EXISTS ${checkout}/src/object/live_object.hpp)
  message(FATAL_ERROR "The Python client builds only inside a clone of Syncline: run pip install ./clients/python there.")
endif()

set(SYNCLINE_PREFIX "" CACHE PATH "Where this checkout's static library is installed; empty: compile it")
if(SYNCLINE_PREFIX)
  find_package(Syncline REQUIRED PATHS ${SYNCLINE_PREFIX} NO_DEFAULT_PATH)
else()
  add_subdirectory(${checkout} library EXCLUDE_FROM_ALL)
endif()

find_package(Python 3.10 REQUIRED COMPONENTS Interpreter Development.Module)
find_package(nanobind CONFIG REQUIRED)
find_path(CMARK_GFM_INCLUDE_DIR cmark-gfm-core-extensions.h REQUIRED)
find_library(CMARK_GFM_LIBRARY cmark-gfm REQUIRED)
find_library(CMARK_GFM_EXTENSIONS_LIBRARY cmark-gfm-extensions REQUIRED)

# The code that runs for each read and write, and the rest.
set(hot_sources
  native/bind_places.cpp
  native/convert.cpp
  native/document.cpp
  native/edits.cpp
  native/event_queue.cpp
  native/lock.cpp
  native/log_queue.cpp
  native/place.cpp
  native/popped.cpp
  native/session.cpp
  native/swaps.cpp)
set(warm_sources
  native/bind_collections.cpp
  native/bind_lists.cpp
  native/bind_notices.cpp
  native/bind_objects.cpp
  native/bind_requests.cpp
  native/bind_session.cpp
  native/bind_texts.cpp
  native/module.cpp
  # Only the command has this adapter, so it is no part of the library.
  ${checkout}/src/adapters/cmark/bounded_parse.cpp
  ${checkout}/src/adapters/cmark/footnote_syntax.cpp
  ${checkout}/src/adapters/cmark/foreign_syntax.cpp
  ${checkout}/src/adapters/cmark/markdown_parser.cpp)

nanobind_add_module(_native NB_SUPPRESS_WARNINGS NOMINSIZE ${hot_sources} ${warm_sources})
# Most of the compile time goes into headers, so the sources form two units.
set_target_properties(_native PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
set_source_files_properties(${hot_sources} PROPERTIES UNITY_GROUP hot)
set_source_files_properties(${warm_sources} PROPERTIES UNITY_GROUP warm)
target_compile_features(_native PRIVATE cxx_std_20)
target_compile_definitions(_native PRIVATE SYNCLINE_PYTHON_VERSION="${SKBUILD_PROJECT_VERSION}")
target_compile_options(_native PRIVATE -O2 -Wall -Wextra -Wshadow -Wconversion -Wno-missing-field-initializers
  $<$<CXX_COMPILER_ID:GNU>:-Wno-restrict -Wno-subobject-linkage> $<$<BOOL:$ENV{SYNCLINE_WERROR}>:-Werror>)
target_include_directories(_native PRIVATE ${checkout}/src)
target_include_directories(_native SYSTEM PRIVATE ${CMARK_GFM_INCLUDE_DIR})
target_link_libraries(_native PRIVATE syncline::syncline ${CMARK_GFM_EXTENSIONS_LIBRARY} ${CMARK_GFM_LIBRARY})
if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  # Another extension in the process may have its own copy of the library.
  target_link_options(_native PRIVATE LINKER:--exclude-libs,ALL)
endif()
install(TARGETS _native LIBRARY DESTINATION syncline)
if(SKBUILD_METADATA_DIR)
  install(FILES ${checkout}/LICENSE DESTINATION ${SKBUILD_METADATA_DIR}/licenses)
endif()
