// Parts: the components of one peer, as its commands use them.
#pragma once

#include <vector>

#include "peer/fetcher.hpp"
#include "peer/files/file_fetcher.hpp"
#include "peer/gossip/copy_check.hpp"
#include "peer/gossip/downloads.hpp"
#include "peer/gossip/feed_carrier.hpp"
#include "peer/kicks.hpp"
#include "peer/network/address_book.hpp"
#include "peer/network/full_relays.hpp"
#include "peer/network/invitation_inbox.hpp"
#include "peer/network/joiner.hpp"
#include "peer/network/ticket_office.hpp"
#include "peer/recovery/recovery.hpp"

namespace syncline::peer {

struct Parts {
  Context& context;
  Objects& objects;
  Settings& settings;
  ssb::Node& node;
  ssb::Classic& classic;
  Links& links;
  Dialer& dialer;
  AddressBook& address_book;
  const Downloads& downloads;
  Receipts& receipts;
  OwnFeed& own_feed;
  FeedCarrier& carrier;
  Fetcher& fetcher;
  TicketOffice& tickets;
  Joiner& joiner;
  InvitationInbox& invitations;
  const FullRelays& full_relays;
  Recovery& recovery;
  FileCatalog& files;
  FileFetcher& file_fetcher;
  CopyCheck& copy_check;
  Households& households;
  SyncCheck& sync_check;
  Kicks& kicks;
  /// The addresses at which other peers can reach this one.
  const std::vector<ssb::Address>& addresses;
};

}  // namespace syncline::peer
