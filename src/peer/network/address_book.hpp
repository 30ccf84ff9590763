// AddressBook: lets members that joined by ticket reach each other without an owner.
//
// Neighbours tell each other where they and their common members listen. While no owner of a joined
// object is connected, this peer dials its members.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "peer/network/links.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class AddressBook {
 public:
  /// `own`: the addresses at which other peers can reach this one. It must outlive the book.
  AddressBook(Context& context, Objects& objects, Settings& settings, Links& links, ssb::Node& node,
              const std::vector<ssb::Address>& own);

  /// Replaces the addresses of the keys that occur in `addresses`. Returns whether any is new.
  bool add(const std::vector<ssb::Address>& addresses);
  /// Reconsiders whom to tell and whom to dial, after a short time.
  void review_soon();

 private:
  /// This peer, and those that share an object with it and with `neighbour`.
  std::set<PublicKey> common_members(const PublicKey& neighbour) const;
  void receive(const PublicKey& neighbour, const Contacts& contacts);
  void tell(const PublicKey& neighbour);
  void dial_members();

  Context& context_;
  Objects& objects_;
  Settings& settings_;
  Links& links_;
  ssb::Node& node_;
  const std::vector<ssb::Address>& own_;
  /// The addresses that each neighbour was last sent on its current link.
  std::map<PublicKey, std::set<ssb::Address>> told_;
  /// The peers that have told this process their addresses themselves. Only those are passed on,
  /// so outdated ones do not circulate.
  std::set<PublicKey> first_hand_;
  std::map<ssb::Address, Handle> dials_;
  bool members_changed_ = false;
  Handle timer_;
};

}  // namespace syncline::peer
