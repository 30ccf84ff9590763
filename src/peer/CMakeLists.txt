syncline_layer(peer SOURCES
  author.cpp entry.cpp intake.cpp ledger.cpp membership.cpp names.cpp
  entry_store.cpp object.cpp objects.cpp room_storage.cpp room_view.cpp settings.cpp
  links.cpp log_gossip.cpp messages.cpp search.cpp set_gossip.cpp want_server.cpp
  dialer.cpp ephemeral.cpp fetcher.cpp gateway.cpp ticket.cpp ticket_office.cpp
  commands.cpp feed_carrier.cpp peer.cpp)
