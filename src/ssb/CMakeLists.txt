syncline_layer(ssb SOURCES
  address.cpp
  box_stream.cpp
  handshake.cpp
  keys.cpp
  rpc_frame.cpp
  rpc_message.cpp
  dialer.cpp
  frame_stream.cpp
  node.cpp
  pending_connection.cpp
  rpc_connection.cpp
  clock_summary.cpp
  ebt.cpp
  ebt_binary.cpp
  ebt_classic.cpp
  ebt_session.cpp
  ebt_sources.cpp)
