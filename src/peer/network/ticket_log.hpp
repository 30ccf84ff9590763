// TicketLog: the tickets that this peer has issued. Each change appends one record.
#pragma once

#include <cstdint>
#include <vector>

#include "peer/settings.hpp"

namespace syncline::peer {

/// The name of the record in the storage.
inline constexpr const char* kTicketsRecord = "peer:tickets";

/// Changes show at once. Callbacks run in a later turn, once the change is durable. Thread: the
/// storage's executor.
class TicketLog {
 public:
  TicketLog(storage::Storage& storage, Settings& settings)
      : storage_(storage), settings_(settings) {}

  /// Also takes over the tickets that earlier versions kept in the settings. Errors: those of the
  /// storage; kInternal if the record is unreadable.
  void load(Done<> done);

  /// Oldest first.
  const std::vector<IssuedTicket>& all() const { return tickets_; }
  /// Null if there is none. Valid until the next change.
  const IssuedTicket* find(const PublicKey& key) const;
  /// Adds a ticket, or replaces the one with its key.
  void put(const IssuedTicket& ticket, Done<> done);
  void remove(PublicKey key, Done<> done);

 private:
  /// Applies the changes of a record. Error: kInternal.
  Result<void> apply(ByteView changes);
  void append(Bytes changes, Done<> done);

  storage::Storage& storage_;
  Settings& settings_;
  std::vector<IssuedTicket> tickets_;
  /// The records of the log; 0 if it has to start over.
  std::uint64_t seq_ = 0;
  CallbackScope scope_;
};

}  // namespace syncline::peer
