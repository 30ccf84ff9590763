// Parts: the components of one peer, as its commands use them.
#pragma once

#include <vector>

#include "peer/address_book.hpp"
#include "peer/downloads.hpp"
#include "peer/feed_carrier.hpp"
#include "peer/fetcher.hpp"
#include "peer/joiner.hpp"
#include "peer/ticket_office.hpp"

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
  /// The addresses at which other peers can reach this one.
  const std::vector<ssb::Address>& addresses;
};

}  // namespace syncline::peer
