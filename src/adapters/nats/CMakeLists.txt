find_package(OpenSSL REQUIRED)
find_library(SYNCLINE_NATS_LIBRARY nats REQUIRED)
syncline_layer(adapters_nats
  SOURCES connection.cpp free_space.cpp jetstream_api.cpp nats_broker.cpp options.cpp tls_tunnel.cpp
  LINK ${SYNCLINE_NATS_LIBRARY} OpenSSL::SSL OpenSSL::Crypto)
