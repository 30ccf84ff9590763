syncline_layer(adapters_asio SOURCES
  asio_library.cpp
  broadcast.cpp
  executor.cpp
  network.cpp
  stream.cpp
  system.cpp
  worker_pool.cpp)

# Only headers, and no header of ours shows them: includes are all that is needed, and nothing passes on to users.
find_package(Boost 1.81 REQUIRED)
find_package(Threads REQUIRED)
target_include_directories(syncline_adapters_asio SYSTEM PRIVATE ${Boost_INCLUDE_DIRS})
target_compile_definitions(syncline_adapters_asio PRIVATE
  BOOST_ASIO_SEPARATE_COMPILATION
  BOOST_ASIO_NO_DEPRECATED)
