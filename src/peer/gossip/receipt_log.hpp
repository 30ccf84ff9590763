// ReceiptLog: the own entries of each object that another peer has confirmed, on disk.
//
// It is written lazily. After a crash it understates what was confirmed, and the peer asks again.
#pragma once

#include <map>
#include <set>

#include "base/callback_scope.hpp"
#include "peer/context.hpp"
#include "peer/network/messages.hpp"

namespace syncline::peer {

/// The name of the record in the storage.
inline constexpr const char* kReceiptsRecord = "peer:receipts";

/// Thread: the context's executor.
class ReceiptLog {
 public:
  struct Confirmed {
    std::map<LogId, Sequence> logs;
    std::set<Hash> controls;
  };

  explicit ReceiptLog(Context& context) : context_(context) {}

  /// An unreadable record counts as empty.
  void load(std::function<void()> done);
  const Confirmed& of(const ObjectId& object) const;
  void add(const Holding& holding);

 private:
  void merge(const Holding& holding);
  void merge(ByteView encoded);
  void save();
  void fold();

  Context& context_;
  std::map<ObjectId, Confirmed> confirmed_;
  std::vector<Holding> unsaved_;
  std::uint64_t seq_ = 0;
  /// The receipts that were appended since the last snapshot.
  std::size_t appended_ = 0;
  Handle timer_;
  CallbackScope scope_;
};

}  // namespace syncline::peer
