# A browser has its own HTTP and WebSockets, so its peer needs neither Boost nor zlib.
if(EMSCRIPTEN)
  syncline_layer(transport SOURCES compressed_parts.cpp http.cpp loopback.cpp)
  target_compile_definitions(syncline_transport PRIVATE SYNCLINE_VERSION="${PROJECT_VERSION}")
  return()
endif()

find_package(ZLIB REQUIRED)
find_package(OpenSSL 3.0 REQUIRED COMPONENTS Crypto)
syncline_layer(transport LINK ZLIB::ZLIB OpenSSL::Crypto SOURCES
  connector.cpp
  compressed_parts.cpp
  deflate.cpp
  deflate_cache.cpp
  deflate_handshake.cpp
  deflating_stream.cpp
  handshake.cpp
  http.cpp
  http_parser.cpp
  incoming_body.cpp
  loopback.cpp
  proxy.cpp
  server.cpp
  tunnel_network.cpp
  websocket.cpp
  websocket_connection.cpp)

# Boost.Beast is header-only and slow to compile, so it stays in a unit of its own.
find_package(Boost 1.81 REQUIRED)
target_include_directories(syncline_transport SYSTEM PRIVATE ${Boost_INCLUDE_DIRS})
# The name differs from that in adapters/asio, which configures Boost differently.
syncline_private_boost(syncline_beast renamed)
set_source_files_properties(http_parser.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON COMPILE_DEFINITIONS "${renamed}")
target_compile_definitions(syncline_transport PRIVATE ZLIB_CONST SYNCLINE_VERSION="${PROJECT_VERSION}")
