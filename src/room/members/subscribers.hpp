// Subscribers: the sessions that are subscribed to one object, how far each of them has been
// served, and the messages that are ready to leave the room.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "room/members/member.hpp"
#include "room/outputs.hpp"
#include "stored/object_state.hpp"

namespace syncline::room {

/// Identity. Thread: the room's executor.
class Subscribers {
 public:
  using Members = std::map<bus::Address, Member>;

  /// `state` must outlive this. All that it holds counts as released.
  explicit Subscribers(const stored::ObjectState& state);
  Subscribers(const Subscribers&) = delete;
  Subscribers& operator=(const Subscribers&) = delete;

  /// Adds the sender of `message` as an inactive member. REQUIRES: it is not a member.
  Member& add(const bus::Message& message);
  void remove(const Member& member);
  /// Removes all members, and sends `farewell` to those that know their channel.
  void remove_all(const bus::Body& farewell);

  /// Both return null if there is no such member. An id is never reused, so it tells a member from
  /// an earlier or later subscription of the same session.
  Member* find(const bus::Address& session);
  Member* find(stored::MemberId id) const;
  Members::iterator begin() { return members_.begin(); }
  Members::iterator end() { return members_.end(); }
  std::size_t size() const { return members_.size(); }
  bool empty() const { return members_.empty(); }

  /// The newest sequence number that members may see.
  std::uint64_t released() const { return released_; }
  /// The newest sequence number that no member still waits for, unless it is congested.
  std::uint64_t delivered_to_all() const { return withheld_ ? withheld_->after : released_; }
  /// The newest epoch that members may see.
  std::uint64_t released_epoch() const { return released_epoch_; }
  void release_epoch(std::uint64_t epoch) { released_epoch_ = epoch; }

  /// Releases a durable change. The next deliver() sends it, and acknowledges it to its author.
  void acknowledge(const ChangeOutput& change);
  /// Counts a rejected update as answered, so that the author's later ones can be acknowledged.
  void skip_rejected(stored::MemberId author, std::uint64_t sequence);
  /// Sends the changes that were released since the last call, then the acknowledgements.
  void deliver();
  /// Releases the changes up to `seq` without sending them. REQUIRES: no member is active.
  void skip_to(std::uint64_t seq) {
    released_ = delivered_ = seq;
    withheld_.reset();
  }

  /// Starts the fan-out to `member`, which has everything up to `position`.
  static void activate(Member& member, std::uint64_t position);
  /// Resumes the fan-out to a congested member and sends what it missed. Returns false, and does
  /// nothing, if the tail no longer reaches back that far.
  bool catch_up(Member& member);
  /// The same with the object's whole `state` as of `seq`.
  void catch_up(Member& member, std::uint64_t seq, SharedBytes state);

  /// Sends `body` to all active members that keep up, except to the session `except`.
  void relay(const bus::Address& except, bus::Body body);
  /// Adds a message from the object to the outbox.
  void send(const bus::Address& to, bus::Body body);
  /// Adds any message to the outbox.
  void send(bus::Message message) { outbox_.push_back(std::move(message)); }
  /// Empties the outbox and returns its messages, oldest first.
  std::vector<bus::Message> take_outbox() { return std::exchange(outbox_, {}); }

 private:
  /// The changes that some partial members have not been sent, because they are blank for them.
  struct Withheld {
    std::uint64_t after = 0;
    std::size_t updates = 0;
    std::size_t bytes = 0;
  };

  /// Sends the changes after `base` in one message to all members that stand there.
  void fan_out(std::uint64_t base);
  /// The same for partial members. Those who get equal parts share a message.
  void fan_out_parts(const std::vector<Member*>& members);
  void deliver_to(Member& member);
  void multicast(std::vector<bus::Address> recipients, bus::Body body);
  void schedule_ack(Member& member);
  void send_acks();

  const stored::ObjectState& state_;
  Members members_;
  std::map<stored::MemberId, Member*> by_id_;
  stored::MemberId last_id_ = 0;
  std::uint64_t released_;
  /// The value of `released_` at the last deliver().
  std::uint64_t delivered_;
  std::optional<Withheld> withheld_;
  std::uint64_t released_epoch_;
  std::vector<stored::MemberId> acks_due_;
  std::vector<bus::Message> outbox_;
};

}  // namespace syncline::room
