// The changes that a replicator makes to a room.
#include <utility>

#include "room/room.hpp"

namespace syncline::room {

void Room::apply_remote(std::vector<bus::Part> updates, std::function<void(Unmerged)> done) {
  if (life_ != Life::kOpen) return;
  std::size_t bytes = 0;
  for (const bus::Part& part : updates) bytes += part.update->size();
  with_document(
      bytes >= ports_.offload_bytes || (unread_units_ > 0 && is_large()),
      [this, updates = std::move(updates)]() mutable {
        std::vector<bus::Part> changes;
        Unmerged left = merge_remote(*state_.doc, std::move(updates), &changes);
        return std::pair(std::move(changes), std::move(left));
      },
      [this, done = std::move(done)](std::pair<std::vector<bus::Part>, Unmerged> merged) {
        unread_units_ = 0;
        for (bus::Part& change : merged.first) log_.add_remote_update(std::move(change));
        if (!merged.first.empty()) {
          state_.tail.trim(subscribers_.released());
          log_.outputs().push(ChangeOutput{.seq = state_.seq});
          if (parked_ > 0) retry_parked();
        }
        done(std::move(merged.second));
      });
}

void Room::replace_rights(const Heritage& rights) {
  Head& head = state_.head;
  const bool same = rights == Heritage{head.owner, head.rules, head.invited, head.kicked};
  if (life_ != Life::kOpen || same) return;
  head.rules = rights.rules;
  head.invited = rights.invited;
  head.kicked = rights.kicked;
  ++head.epoch;
  log_head(head.owner);
  renew_rights();
}

void Room::end_replica(ReplicaEnd reason) {
  if (life_ != Life::kOpen) return;
  life_ = Life::kClosing;
  log_.outputs().push(ActionOutput{[this, reason] {
    if (reason == ReplicaEnd::kRebuild) {
      // A Yjs client cannot drop content, so it must not come back with its copy. Other clients
      // notice the new incarnation and rebuild theirs.
      for (const auto& [session, member] : subscribers_)
        if (member.plain)
          subscribers_.send(session, bus::Unsubscribed{.code = Code::kConflict,
                                                       .reason = "changes were undone: reload"});
    }
    if (reason == ReplicaEnd::kDeleted) {
      end_members(bus::Deleted{.url = url()});
    } else {
      end_members(bus::Unsubscribed{.code = Code::kUnavailable, .reason = "reloading"});
    }
    life_ = Life::kReplaced;
    events_.on_replaced(*this);
  }});
}

void Room::add_remote_presence(const std::string& identity,
                               std::span<const crdt::PresenceState> states) {
  relay_presence(identity,
                 presence_.make().receive(identity, identity, states, ports_.clock.now()).changed);
}

void Room::remove_remote_presence(const std::string& identity) {
  if (presence_.made())
    relay_presence(identity, presence_.make().leave(identity, ports_.clock.now()));
}

void Room::relay_remote_event(bus::Event event) {
  log_.outputs().push(ActionOutput{[this, event = std::move(event)] {
    flush_presence();
    subscribers_.relay({}, event);
  }});
}

}  // namespace syncline::room
