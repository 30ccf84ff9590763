syncline_layer(adapters_asio SOURCES
  asio_library.cpp
  broadcast.cpp
  executor.cpp
  network.cpp
  sockets_$<IF:$<PLATFORM_ID:Windows>,windows,posix>.cpp
  stream.cpp
  system.cpp
  wakeup.cpp
  worker_pool.cpp)

# Android ends a process that asks for io_uring, and has another system name.
include(CheckSymbolExists)
if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  check_symbol_exists(IORING_FEAT_FAST_POLL linux/io_uring.h SYNCLINE_HAS_IO_URING)
endif()
target_sources(syncline_adapters_asio PRIVATE send_ring_$<IF:$<BOOL:${SYNCLINE_HAS_IO_URING}>,linux,none>.cpp)

# Only headers, and no header of ours shows them: includes are all that is needed, and nothing passes on to users.
find_package(Boost 1.81 REQUIRED)
find_package(Threads REQUIRED)
target_include_directories(syncline_adapters_asio SYSTEM PRIVATE ${Boost_INCLUDE_DIRS})
syncline_private_boost(syncline_boost renamed)
target_compile_definitions(syncline_adapters_asio PRIVATE
  BOOST_ASIO_SEPARATE_COMPILATION
  BOOST_ASIO_NO_DEPRECATED
  BOOST_SYSTEM_USE_UTF8
  # MSVC would link compiled Boost libraries by itself.
  BOOST_ALL_NO_LIB
  ${renamed})
