# syncline_find_dependency(NAME HEADER)
#
# Defines the target SynclineDependency::NAME for a library that has no CMake package on every system. The installed
# package uses this too.
function(syncline_find_dependency name header)
  if(TARGET SynclineDependency::${name})
    return()
  endif()
  find_path(SYNCLINE_${name}_INCLUDE_DIR ${header} REQUIRED)
  find_library(SYNCLINE_${name}_LIBRARY NAMES ${name} lib${name} ${name}_static REQUIRED)
  add_library(SynclineDependency::${name} UNKNOWN IMPORTED)
  set_target_properties(SynclineDependency::${name} PROPERTIES
    IMPORTED_LOCATION "${SYNCLINE_${name}_LIBRARY}"
    INTERFACE_INCLUDE_DIRECTORIES "${SYNCLINE_${name}_INCLUDE_DIR}")
endfunction()
