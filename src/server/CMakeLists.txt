syncline_layer(server SOURCES
  auth_section.cpp cluster_copy.cpp configuration.cpp files.cpp hub_keys.cpp hub_process.cpp reload.cpp)
