syncline_layer(server SOURCES auth_section.cpp configuration.cpp files.cpp hub_keys.cpp hub_process.cpp reload.cpp secrets.cpp)
if(LINUX)
  target_sources(syncline_server PRIVATE cluster_backup.cpp cluster_copier.cpp cluster_restore.cpp)
endif()
