# Shortens the build of the tests, in which a unit spends almost half of its time on headers: the targets share two
# precompiled headers, and get larger units. A Debug build does the same for the product. A Release build compiles the
# product exactly as it does without the tests, and so finds a missing #include.
option(SYNCLINE_PRECOMPILED "Share precompiled headers between the tests" OFF)

# Defines the precompiled headers, with the compile options of the calling directory.
function(syncline_precompile)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/empty.cpp CONTENT "")
  foreach(kind product tests)
    add_library(precompiled_${kind} OBJECT ${PROJECT_BINARY_DIR}/empty.cpp)
    target_include_directories(precompiled_${kind} PRIVATE ${PROJECT_SOURCE_DIR}/include)
    target_link_libraries(precompiled_${kind} PRIVATE syncline_flags)
    target_precompile_headers(precompiled_${kind} PRIVATE ${PROJECT_SOURCE_DIR}/cmake/precompiled.hpp)
  endforeach()
  target_link_libraries(precompiled_tests PRIVATE GTest::gtest)
  target_precompile_headers(precompiled_tests PRIVATE <gtest/gtest.h> <random>)
endfunction()

function(syncline_use_precompiled directory)
  get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  foreach(target IN LISTS targets)
    get_target_property(libraries ${target} LINK_LIBRARIES)
    # The public headers must compile alone.
    if(NOT libraries MATCHES syncline_flags OR target STREQUAL tidy_headers)
      continue()
    endif()
    # A header that was precompiled for a library must suit the programs too. Without a timestamp, clones share it in ccache.
    set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
    target_compile_options(${target} PRIVATE -fPIC "$<$<CXX_COMPILER_ID:Clang>:SHELL:-Xclang -fno-pch-timestamp>")
    if(target MATCHES "^precompiled_")
      continue()
    elseif(libraries MATCHES GTest::gtest)
      target_precompile_headers(${target} REUSE_FROM precompiled_tests)
    else()
      target_precompile_headers(${target} REUSE_FROM precompiled_product)
    endif()
    # Each unit instantiates thousands of the standard library's functions again.
    set_target_properties(${target} PROPERTIES UNITY_BUILD_BATCH_SIZE 18)
  endforeach()
  get_directory_property(children DIRECTORY ${directory} SUBDIRECTORIES)
  foreach(child IN LISTS children)
    syncline_use_precompiled(${child})
  endforeach()
endfunction()
