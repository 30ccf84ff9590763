syncline_layer(bus SOURCES address.cpp app_version.cpp creation_access.cpp bus.cpp codec.cpp edit_operations.cpp
  file_proof.cpp files.cpp list_hashes.cpp message.cpp requests.cpp)
target_compile_definitions(syncline_bus PRIVATE SYNCLINE_VERSION="${PROJECT_VERSION}")
