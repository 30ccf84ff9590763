// Member: one session that is subscribed to a room.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "access/sight.hpp"
#include "bus/message.hpp"
#include "crdt/id.hpp"
#include "stored/tail.hpp"
#include "syncline/handle.hpp"

namespace syncline::room {

/// Which of a member's updates are done, for cumulative acknowledgements. Value type.
class AckCounter {
 public:
  /// `sequence` is done, however it ended.
  void done(std::uint64_t sequence) {
    if (sequence <= upto_) return;
    if (sequence > upto_ + 1) return void(ahead_.insert(sequence));
    ++upto_;
    while (!ahead_.empty() && *ahead_.begin() == upto_ + 1) {
      ++upto_;
      ahead_.erase(ahead_.begin());
    }
  }
  /// Everything up to here is done.
  std::uint64_t upto() const { return upto_; }

 private:
  std::uint64_t upto_ = 0;
  std::set<std::uint64_t> ahead_;
};

/// An update that waits for structs it depends on.
struct Parked {
  std::uint64_t sequence = 0;
  bool relayed = false;
  /// As it came: decoded it may take a hundred times as much.
  SharedBytes update;
  /// As in bus::Update.
  SharedBytes tentative;
  bool whole = false;
  /// A unit without which it need not be judged again.
  crdt::ID awaits;
  /// How often it was judged in vain.
  std::size_t tries = 1;
  /// How much was judged while parts of it went ahead.
  std::size_t judged_bytes = 0;
  Handle timeout;

  std::size_t bytes() const { return update->size() + (tentative ? tentative->size() : 0); }
};

struct Member {
  stored::MemberId id = 0;
  bus::Address session;
  std::string identity;
  std::shared_ptr<const access::Token> token;
  bool plain = false;
  std::uint64_t app_version = 0;
  access::WriteVerdict verdict;
  /// Null if it gets the whole object. It never changes: the member is removed instead.
  std::shared_ptr<const access::Sight> sight;
  /// Of the head that it last heard of.
  std::uint64_t epoch = 0;

  /// Its Subscribed or Created has left: fan-out may follow.
  bool active = false;
  /// It has created the object, but may not subscribe. It never becomes active, so it gets only the
  /// answers to its own updates.
  bool write_only = false;
  /// Takes nothing now; what it misses comes when it does again.
  bool congested = false;
  bool catching_up = false;  ///< and is about to, with the object's whole state
  /// The object's sequence number up to which it was sent everything.
  std::uint64_t position = 0;
  /// What it knows of that: the last position that a message named.
  std::uint64_t told = 0;
  /// During a fan-out: the size of its own updates in the batch.
  std::size_t batch_bytes = 0;

  /// What it answers in the object's name, while its identity owns that.
  std::set<std::string> handles;

  AckCounter acks;
  std::uint64_t acknowledged = 0;
  bool ack_due = false;
  std::vector<Parked> parked;
  std::size_t parked_bytes = 0;
  /// A plain client was asked for what these lack. All that came before its answer is in that.
  bool asked = false;
  /// The bytes that its last answer would have added, if that did not fit into the object.
  std::optional<std::size_t> left_out_bytes;
  /// An update was left out until the tenant has space.
  bool awaits_space = false;
  /// It subscribed with a document that had content.
  bool had_content = false;
  /// A Yjs client's first state vector, if it may be a template. Reset by its first sync step 2.
  std::shared_ptr<const crdt::StateVector> arrived_with;
  /// It subscribed before a compaction or a change of the schema, and is about to be removed.
  bool outdated = false;
};

}  // namespace syncline::room
