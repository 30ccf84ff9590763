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
target_compile_definitions(syncline_adapters_asio PRIVATE
  BOOST_ASIO_SEPARATE_COMPILATION
  BOOST_ASIO_NO_DEPRECATED
  BOOST_SYSTEM_USE_UTF8
  # MSVC would link compiled Boost libraries by itself.
  BOOST_ALL_NO_LIB
  # A program may link an Asio of its own, of another version or configuration, so ours has other symbol names.
  boost=syncline_boost
  boost_asio_signal_handler=syncline_asio_signal_handler
  # These two include files by a path that the renaming would change.
  BOOST_ASIO_DISABLE_BOOST_DATE_TIME
  BOOST_NO_USER_CONFIG)
