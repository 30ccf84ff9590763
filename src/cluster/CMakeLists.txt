syncline_layer(cluster SOURCES
  balancer.cpp
  calls.cpp
  catalog.cpp
  cluster_storage.cpp
  endpoint.cpp
  envelope.cpp
  link.cpp
  log_reader.cpp
  membership.cpp
  node.cpp
  object_log.cpp
  peers.cpp
  records.cpp
  reserve.cpp
  router.cpp
  stream_watch.cpp
  streams.cpp)
