syncline_test(unit_transport LABEL unit
  SOURCES
    connection_test.cpp
    connector_test.cpp
    handshake_test.cpp
    http_test.cpp
    loopback_test.cpp
    proxy_test.cpp
    server_test.cpp
    tunnel_network_test.cpp
    websocket_test.cpp
    deflate_test.cpp
  LINK syncline::transport)

include(${PROJECT_SOURCE_DIR}/fuzz/replay.cmake)
syncline_fuzz_replay(gossip_port LABEL unit LINK syncline::transport)
syncline_fuzz_replay(http_parser LABEL unit LINK syncline::transport)
syncline_fuzz_replay(websocket_decoder LABEL unit LINK syncline::transport)
syncline_fuzz_replay(websocket_deflate LABEL unit LINK syncline::transport)
