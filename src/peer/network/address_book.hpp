// AddressBook: lets the members of an object find each other again.
//
// Neighbours tell each other where they and their common members listen. An owner dials all
// members. The others dial a few, while no owner is connected.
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
  /// `configured`: the keys for which the options give an address.
  AddressBook(Context& context, Objects& objects, Settings& settings, Links& links, ssb::Node& node,
              const std::vector<ssb::Address>& own, std::set<PublicKey> configured);

  /// Listens at `endpoint`. For port 0 it prefers the port of the last run, which the members know.
  /// Errors: those of ssb::Node::listen().
  Result<ssb::Address> listen(const std::string& endpoint);
  /// Replaces the addresses of the keys that occur in `addresses`. Returns whether any is new.
  bool add(const std::vector<ssb::Address>& addresses);
  /// Reconsiders whom to tell and whom to dial, after a short time.
  void review_soon();

 private:
  /// This peer, and those that share an object with it and with `neighbour`.
  std::set<PublicKey> common_members(const PublicKey& neighbour) const;
  void receive(const PublicKey& neighbour, const Contacts& contacts);
  void tell(const PublicKey& neighbour);
  std::vector<ssb::Address> addresses_to_dial(const Object& object) const;
  void dial_members();

  Context& context_;
  Objects& objects_;
  Settings& settings_;
  Links& links_;
  ssb::Node& node_;
  const std::vector<ssb::Address>& own_;
  const std::set<PublicKey> configured_;
  /// The addresses that each neighbour was last sent on its current link.
  std::map<PublicKey, std::set<ssb::Address>> told_;
  /// The addresses that peers have told this process themselves. Only those are passed on, so
  /// outdated ones do not circulate.
  std::map<PublicKey, std::set<ssb::Address>> first_hand_;
  std::map<ssb::Address, Handle> dials_;
  bool members_changed_ = false;
  Handle timer_;
};

}  // namespace syncline::peer
