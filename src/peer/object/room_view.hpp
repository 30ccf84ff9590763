// RoomView: presents an object's entries to its local room, as metadata, a stored state and
// updates.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/callback_scope.hpp"
#include "peer/context.hpp"
#include "peer/object/author.hpp"
#include "room/replication.hpp"
#include "stored/head.hpp"

namespace syncline::peer {

/// The news of one commit for an open room.
struct Delivery {
  std::vector<bus::Part> updates = {};
  std::optional<stored::Heritage> rights = {};
  /// If set, the room ends instead.
  std::optional<room::ReplicaEnd> end = {};
};

/// Thread: the context's executor.
class RoomView {
 public:
  /// `on_conflict` runs when the room finds different content under one id.
  RoomView(Context& context, const Author& author, const std::string& url,
           std::function<void()> on_conflict);

  /// The metadata of the room. Local clients have the role of this peer in it.
  const stored::Head& head() const { return head_; }
  /// Keeps the fields that entries do not determine, such as the incarnation, from `head`.
  void adopt(const stored::Head& head);
  /// Derives the rights, and whether the object is deleted.
  void update_head(const Membership& membership);
  /// Makes clients discard their copies when they next subscribe.
  void renew_incarnation();
  /// False if the object was created or rebuilt on this peer.
  bool is_fetched() const;

  bool is_open() const;
  /// Skips entries without an update. REQUIRES: the entries have their payloads.
  std::vector<bus::Part> decrypt(const Ledger& ledger, std::span<const Entry* const> entries) const;
  // These two merge all applied entries. REQUIRES: they have their payloads.
  /// Returns the state as a Yjs update.
  Bytes encode_state(const Ledger& ledger) const;
  /// Returns the state for a room that is being loaded.
  storage::Stored build(const Ledger& ledger);

  /// Does nothing unless the room is open.
  void deliver(Delivery delivery);
  /// Notes the time of a change.
  void touch() { changed_ms_ = context_.clock.wall_ms(); }
  /// Has the live lists read the object again. An open room tells them only of its updates.
  void notify_lists() const;

 private:
  void report_malformed(const std::string& author) const;

  Context& context_;
  const Author& author_;
  const std::function<void()> on_conflict_;
  stored::Head head_;
  /// Updates that depend on content which their entries did not name.
  std::vector<bus::Part> waiting_;
  /// Zero until the object changes in this run, since entries have no times.
  std::int64_t changed_ms_ = 0;
  /// The sequence number at which the room was last loaded, and when.
  std::uint64_t first_seq_ = 0;
  Duration built_at_{};
  CallbackScope scope_;
};

}  // namespace syncline::peer
