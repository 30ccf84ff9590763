# Syncline: live data objects, identical in every program that shares them.
#
# This file names the parts; cmake/layers.cmake holds the table of which layer may use which.
# As a subproject (add_subdirectory, FetchContent) it defines only the libraries, syncline::syncline and syncline::doc.
cmake_minimum_required(VERSION 3.25)
project(Syncline VERSION 0.6.0 LANGUAGES CXX
        DESCRIPTION "Live data objects, identical in every program that shares them")

option(SYNCLINE_DOC_ONLY "Build only the engine, syncline::doc (needs only LZ4 and Zstandard)" OFF)
if(SYNCLINE_DOC_ONLY)
  set(SYNCLINE_C OFF)
  set(SYNCLINE_COMMAND OFF)
  set(SYNCLINE_TESTS OFF)
endif()
set(c_by_default OFF)
if(PROJECT_IS_TOP_LEVEL AND LINUX)
  set(c_by_default ON)
endif()
option(SYNCLINE_C "Build the C API, syncline::c" ${c_by_default})
option(SYNCLINE_COMMAND "Build the syncline command (needs CLI11, cmark-gfm, libcurl and nats.c)" ${PROJECT_IS_TOP_LEVEL})
option(SYNCLINE_TESTS "Build the tests (needs GoogleTest and Node)" ${PROJECT_IS_TOP_LEVEL})
option(SYNCLINE_PORT_TESTS "Build the tests of `make ports` instead" OFF)
option(SYNCLINE_INSTALL "Add the install rules" ${PROJECT_IS_TOP_LEVEL})
option(SYNCLINE_FUZZ "Build the libFuzzer targets (clang)" OFF)
option(SYNCLINE_WERROR "Treat warnings as errors (the dev preset does, and .ci/run by the environment)" $ENV{SYNCLINE_WERROR})
set(SYNCLINE_SANITIZE "" CACHE STRING "Value of -fsanitize=, empty for none")
set(SYNCLINE_WEB_DIST "" CACHE PATH "The built demo page to embed; empty: a page that says how to build it")

if((SYNCLINE_TESTS OR SYNCLINE_FUZZ) AND NOT SYNCLINE_COMMAND)
  message(FATAL_ERROR "The tests and fuzzers need the command, but SYNCLINE_COMMAND is off. "
                      "Pass -DSYNCLINE_TESTS=OFF -DSYNCLINE_FUZZ=OFF, or -DSYNCLINE_COMMAND=ON.")
endif()

# CMake's own module also finds a Boost that is only a folder of headers, as in a cross build.
if(POLICY CMP0167)
  cmake_policy(SET CMP0167 OLD)
endif()

# Included by path, so that a parent project's modules of the same names are not picked up.
include(cmake/options.cmake)
include(cmake/precompiled.cmake)
include(cmake/private_boost.cmake)
include(cmake/layers.cmake)
include(cmake/SynclineDependencies.cmake)

if(SYNCLINE_DOC_ONLY)
  set(SYNCLINE_LAYERS ${SYNCLINE_DOC_LAYERS})
endif()
foreach(layer IN LISTS SYNCLINE_LAYERS)
  if(SYNCLINE_COMMAND OR NOT layer IN_LIST SYNCLINE_COMMAND_LAYERS)
    add_subdirectory(${SYNCLINE_FOLDER_${layer}})
  endif()
endforeach()
include(cmake/library.cmake)

if(SYNCLINE_COMMAND)
  enable_language(ASM)
  include(cmake/embed.cmake)
  add_subdirectory(apps/syncline)
endif()
if(SYNCLINE_C)
  add_subdirectory(clients/c)
  if(SYNCLINE_COMMAND)
    # A tree whose command is built can be installed, which tests and benchmarks rely on.
    add_dependencies(syncline_command syncline_c)
  endif()
endif()
include(cmake/optimization.cmake)

if(SYNCLINE_TESTS)
  enable_testing()
  add_subdirectory(tests)
elseif(SYNCLINE_PORT_TESTS)
  enable_testing()
  add_subdirectory(tests/ports)
endif()
if(SYNCLINE_FUZZ)
  add_subdirectory(fuzz)
endif()
if(SYNCLINE_INSTALL)
  include(cmake/install.cmake)
endif()
