// Settings: the local state of a peer that belongs to no object.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "encoding/lib0.hpp"
#include "peer/context.hpp"
#include "peer/object/entry.hpp"
#include "ssb/address.hpp"

namespace syncline::peer {

/// The name of the record in the storage.
inline constexpr const char* kSettingsRecord = "peer:settings";

struct IssuedTicket {
  /// The public half of the ticket's key.
  PublicKey key{};
  std::string url = {};
  Role role = Role::kReader;
  std::optional<PublicKey> used_by = {};
  /// In milliseconds since 1970; 0 for never.
  std::int64_t expires_ms = 0;
};

void write_issued(encoding::Writer& out, const IssuedTicket& ticket);
IssuedTicket read_issued(encoding::Reader& in, bool has_expiry);

/// Callbacks run in a later turn, unless this object is gone. Thread: the storage's executor.
class Settings {
 public:
  explicit Settings(storage::Storage& storage) : storage_(storage) {}

  /// Errors: those of the storage; kInternal if the record is unreadable.
  void load(Done<> done);
  void save(Done<> done);
  /// Saves once for all calls that come during a write. A failure is ignored.
  void save_later();

  /// Those that an earlier version has stored here, until the TicketLog has them.
  std::vector<IssuedTicket> earlier_tickets;
  /// The owners and pubs that were joined. They are dialed at every start.
  std::set<ssb::Address> owners;
  std::set<ssb::Address> pubs;
  /// The objects that were joined by ticket, with the relays that it named; and the other objects
  /// that those relays have brought.
  std::map<std::string, std::set<ssb::Address>> joined;
  /// Where members, and this peer if it asks for port 0, were last known to listen.
  std::set<ssb::Address> contacts;
  /// The objects whose first download has not ended.
  std::set<std::string> incomplete;
  /// The objects whose copy was dropped, or whose invitation was declined.
  std::set<std::string> ignored;
  /// The objects for which this peer has signed with a recovery code.
  std::set<std::string> founded;

 private:
  Result<void> decode(ByteView bytes);

  storage::Storage& storage_;
  bool is_saving_ = false;
  bool is_due_ = false;
  CallbackScope scope_;
};

}  // namespace syncline::peer
