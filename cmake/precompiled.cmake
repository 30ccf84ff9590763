# Shortens the dev build, in which a unit spends almost half of its time on headers: all targets share two precompiled
# headers, and the product has larger units. The release build uses neither, so it still finds a missing #include.
option(SYNCLINE_PRECOMPILED "Share precompiled headers between all targets (clang, with the tests)" OFF)
if(NOT SYNCLINE_PRECOMPILED)
  return()
endif()

find_package(GTest REQUIRED)
# A header that was precompiled for a library must suit the programs too.
set(CMAKE_CXX_COMPILE_OPTIONS_PIE -fPIC)
# Lets ccache share the results between clones.
target_compile_options(syncline_flags INTERFACE "SHELL:-Xclang -fno-pch-timestamp")

file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/empty.cpp CONTENT "")
foreach(kind product tests)
  add_library(precompiled_${kind} OBJECT ${PROJECT_BINARY_DIR}/empty.cpp)
  target_include_directories(precompiled_${kind} PRIVATE include)
  target_link_libraries(precompiled_${kind} PRIVATE syncline_flags)
  target_precompile_headers(precompiled_${kind} PRIVATE cmake/precompiled.hpp)
endforeach()
target_link_libraries(precompiled_tests PRIVATE GTest::gtest)
target_precompile_headers(precompiled_tests PRIVATE <gtest/gtest.h> <random>)

function(syncline_use_precompiled directory)
  get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    get_target_property(libraries ${target} LINK_LIBRARIES)
    # The public headers must compile alone.
    if(NOT libraries MATCHES syncline_flags OR target MATCHES "^(precompiled_|tidy_headers)")
      continue()
    elseif(libraries MATCHES GTest::gtest)
      target_precompile_headers(${target} REUSE_FROM precompiled_tests)
    else()
      target_precompile_headers(${target} REUSE_FROM precompiled_product)
      set_target_properties(${target} PROPERTIES UNITY_BUILD_BATCH_SIZE 18)
    endif()
  endforeach()
  get_directory_property(children DIRECTORY ${directory} SUBDIRECTORIES)
  foreach(child IN LISTS children)
    syncline_use_precompiled(${child})
  endforeach()
endfunction()
cmake_language(DEFER CALL syncline_use_precompiled ${PROJECT_SOURCE_DIR})
