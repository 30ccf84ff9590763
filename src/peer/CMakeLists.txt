syncline_layer(peer SOURCES
  object/author.cpp object/coverage.cpp object/entry.cpp object/intake.cpp object/ledger.cpp object/membership.cpp
  names.cpp object/pruning.cpp object/entry_store.cpp object/object.cpp objects.cpp object/role_change.cpp
  room_storage.cpp object/room_view.cpp settings.cpp object/undone_edits.cpp gossip/downloads.cpp gossip/inventory.cpp
  network/links.cpp gossip/log_gossip.cpp network/messages.cpp gossip/search.cpp gossip/set_gossip.cpp
  gossip/want_server.cpp gossip/receipt_log.cpp gossip/receipts.cpp network/address_book.cpp network/dialer.cpp
  network/reception.cpp network/twins.cpp network/ephemeral.cpp network/sealed_channel.cpp fetcher.cpp gateway.cpp
  network/joiner.cpp network/ticket.cpp network/ticket_office.cpp commands.cpp gossip/feed_carrier.cpp
  gossip/own_feed.cpp peer.cpp status.cpp object/loss_finder.cpp object/lost_edits.cpp replies.cpp gossip/copy_check.cpp
  files/file_catalog.cpp files/file_entry.cpp files/file_fetcher.cpp files/file_gateway.cpp files/file_gossip.cpp
  files/part_server.cpp files/uploads.cpp network/full_relays.cpp network/invitation_inbox.cpp network/ticket_log.cpp
  recovery/founder.cpp recovery/introduction.cpp recovery/recovery.cpp recovery/recovery_code.cpp
  gossip/sync_check.cpp households.cpp gossip/child_intake.cpp kicks.cpp network/refusals.cpp network/ticket_relays.cpp)
