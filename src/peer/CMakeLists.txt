syncline_layer(peer SOURCES
  author.cpp coverage.cpp entry.cpp intake.cpp ledger.cpp membership.cpp names.cpp pruning.cpp
  entry_store.cpp object.cpp objects.cpp role_change.cpp room_storage.cpp room_view.cpp settings.cpp
  undone_edits.cpp
  downloads.cpp inventory.cpp links.cpp log_gossip.cpp messages.cpp search.cpp set_gossip.cpp
  want_server.cpp receipt_log.cpp receipts.cpp
  address_book.cpp dialer.cpp reception.cpp twins.cpp ephemeral.cpp sealed_channel.cpp
  fetcher.cpp gateway.cpp joiner.cpp ticket.cpp ticket_office.cpp
  commands.cpp feed_carrier.cpp own_feed.cpp peer.cpp status.cpp)
