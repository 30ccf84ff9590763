syncline_find_dependency(zstd zstd.h)

syncline_layer(host SOURCES
  audit.cpp
  authorization_backend.cpp
  authorization_requests.cpp
  authorizer.cpp
  file_links.cpp
  file_requests.cpp
  frame_cache.cpp
  hocuspocus.cpp
  host.cpp
  intake.cpp
  issued_links.cpp
  loopback_connector.cpp
  quota_gate.cpp
  quota_settings.cpp
  quotas.cpp
  reconnect_brake.cpp
  session.cpp
  shard.cpp
  subdocument_grants.cpp
  sync_api_session.cpp
  upload.cpp
  webhooks.cpp
  y_protocol.cpp
  y_session.cpp
  y_transfer.cpp
  LINK SynclineDependency::zstd)
