find_package(OpenSSL REQUIRED)
find_library(SYNCLINE_NATS_LIBRARY nats REQUIRED)
syncline_layer(adapters_nats
  SOURCES connection.cpp jetstream_api.cpp nats_broker.cpp options.cpp
  LINK ${SYNCLINE_NATS_LIBRARY} OpenSSL::Crypto)
