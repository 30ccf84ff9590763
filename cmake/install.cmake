# Install rules. The component `command` is the syncline command. The component `library` is the headers, the libraries,
# the package for find_package(Syncline) and the pkg-config file.
include(GNUInstallDirs)
include(CMakePackageConfigHelpers)

if(SYNCLINE_COMMAND)
  install(TARGETS syncline_command COMPONENT command)
endif()

if(BUILD_SHARED_LIBS)
  set(targets syncline_shared)
  set(pc_requires "")
  set(pc_libraries -lsyncline)
else()
  set(targets ${SYNCLINE_ARCHIVES})
  set(pc_requires "sqlite3 libssl libcrypto libsodium liblz4 libzstd zlib")
  # A linker reads archives once, so each layer comes before the layers that it uses.
  list(TRANSFORM targets PREPEND -l OUTPUT_VARIABLE pc_libraries)
  list(REVERSE pc_libraries)
  foreach(library IN LISTS SYNCLINE_WINDOWS_LIBRARIES)
    list(APPEND pc_libraries -l${library})
  endforeach()
  list(JOIN pc_libraries " " pc_libraries)
endif()
if(SYNCLINE_C)
  list(APPEND targets syncline_c)
  install(FILES include/syncline.h DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT library)
endif()
install(TARGETS ${targets} EXPORT SynclineTargets COMPONENT library INCLUDES DESTINATION ${CMAKE_INSTALL_INCLUDEDIR})
install(DIRECTORY include/syncline DESTINATION ${CMAKE_INSTALL_INCLUDEDIR} COMPONENT library)

set(package_dir ${CMAKE_INSTALL_LIBDIR}/cmake/Syncline)
install(EXPORT SynclineTargets NAMESPACE syncline:: DESTINATION ${package_dir} COMPONENT library)
configure_package_config_file(cmake/SynclineConfig.cmake.in ${PROJECT_BINARY_DIR}/SynclineConfig.cmake
                              INSTALL_DESTINATION ${package_dir})
# A program that asks for an earlier 0.x version gets this one.
write_basic_package_version_file(${PROJECT_BINARY_DIR}/SynclineConfigVersion.cmake COMPATIBILITY SameMajorVersion)
install(FILES ${PROJECT_BINARY_DIR}/SynclineConfig.cmake ${PROJECT_BINARY_DIR}/SynclineConfigVersion.cmake
              cmake/SynclineDependencies.cmake
        DESTINATION ${package_dir} COMPONENT library)

# Paths are relative to the file itself, so it stays valid under any install prefix.
file(RELATIVE_PATH pc_includedir ${CMAKE_INSTALL_FULL_LIBDIR}/pkgconfig ${CMAKE_INSTALL_FULL_INCLUDEDIR})
set(pc_standard c++20)
function(syncline_install_pc name)
  configure_file(cmake/syncline.pc.in ${PROJECT_BINARY_DIR}/${name}.pc @ONLY)
  install(FILES ${PROJECT_BINARY_DIR}/${name}.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig COMPONENT library)
endfunction()
if(NOT SYNCLINE_DOC_ONLY)
  syncline_install_pc(syncline)
endif()
if(NOT BUILD_SHARED_LIBS)
  set(pc_requires "liblz4 libzstd")
  list(TRANSFORM SYNCLINE_DOC_LAYERS PREPEND -lsyncline_ OUTPUT_VARIABLE pc_libraries)
  list(REVERSE pc_libraries)
  list(JOIN pc_libraries " " pc_libraries)
endif()
syncline_install_pc(syncline-doc)
if(SYNCLINE_C)
  set(pc_standard c99)
  set(pc_requires "")
  set(pc_libraries -lsyncline-c)
  syncline_install_pc(syncline-c)
endif()
