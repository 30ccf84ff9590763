syncline_layer(server SOURCES
  auth_section.cpp cluster_backup.cpp cluster_copier.cpp cluster_restore.cpp configuration.cpp
  files.cpp hub_keys.cpp hub_process.cpp reload.cpp)
