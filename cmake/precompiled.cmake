# Precompiled headers. An unoptimized unit spends up to half of its time on headers.
#
# The presets turn them on. Other builds, and the product in a Release build, go without, and so find a missing #include.
option(SYNCLINE_PRECOMPILED "Share precompiled headers between the targets" OFF)

# A header that was precompiled for a library must suit the programs too.
function(syncline_compile_as_library target)
  if(NOT CMAKE_POSITION_INDEPENDENT_CODE)
    return()
  endif()
  set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE OFF)
  target_compile_options(${target} PRIVATE -fPIC)
endfunction()

# Defines the target precompiled_KIND, with the compile options of the calling directory.
function(syncline_precompile kind)
  file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/empty.cpp CONTENT "")
  add_library(precompiled_${kind} OBJECT EXCLUDE_FROM_ALL ${PROJECT_BINARY_DIR}/empty.cpp)
  target_include_directories(precompiled_${kind} PRIVATE ${PROJECT_SOURCE_DIR}/include)
  target_link_libraries(precompiled_${kind} PRIVATE syncline_flags)
  target_precompile_headers(precompiled_${kind} PRIVATE ${PROJECT_SOURCE_DIR}/cmake/precompiled.hpp)
  syncline_compile_as_library(precompiled_${kind})
endfunction()

function(syncline_use_precompiled kind target)
  syncline_compile_as_library(${target})
  target_precompile_headers(${target} REUSE_FROM precompiled_${kind})
endfunction()

# Gives the unoptimized targets in and below `directory` the header `tests` if they use GoogleTest, and else `plain`.
function(syncline_use_precompiled_below directory)
  get_directory_property(targets DIRECTORY ${directory} BUILDSYSTEM_TARGETS)
  # The public headers must compile alone.
  list(FILTER targets EXCLUDE REGEX "^precompiled_|^tidy_headers$")
  foreach(target IN LISTS targets)
    get_target_property(libraries ${target} LINK_LIBRARIES)
    if(NOT libraries MATCHES syncline_flags)
      continue()
    elseif(libraries MATCHES GTest::gtest)
      syncline_use_precompiled(tests ${target})
    else()
      syncline_use_precompiled(plain ${target})
    endif()
  endforeach()
  get_directory_property(children DIRECTORY ${directory} SUBDIRECTORIES)
  foreach(child IN LISTS children)
    syncline_use_precompiled_below(${child})
  endforeach()
endfunction()
