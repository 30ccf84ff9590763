// PresenceBatch: the awareness changes that a room has accepted and not relayed yet. Subscribers
// get one message for all changes of an executor turn, however many clients moved.
#pragma once

#include <cstddef>
#include <string>
#include <unordered_map>
#include <vector>

#include "room/members/presence.hpp"
#include "room/tuning.hpp"

namespace syncline::room {

/// Value type.
class PresenceBatch {
 public:
  /// Adds changes that `sender` already has; an empty `sender` means that no session has them. A
  /// state replaces an older one of the same client.
  void add(const std::string& sender, std::vector<crdt::PresenceState> changed) {
    if (states_.empty()) sender_ = sender;
    if (sender_ != sender) sender_.clear();
    for (crdt::PresenceState& state : changed) {
      bytes_ += state.json.size();
      const auto [slot, added] = newest_.try_emplace(state.client, states_.size());
      if (!added && states_[slot->second].clock <= state.clock) {
        states_[slot->second] = std::move(state);
      } else {
        slot->second = states_.size();
        states_.push_back(std::move(state));
      }
    }
  }

  bool full() const {
    return states_.size() >= kPresenceBatchStates || bytes_ >= kPresenceBatchBytes;
  }
  const std::vector<crdt::PresenceState>& states() const { return states_; }
  /// The session that made all of the changes, or empty. If there are several, each gets its own
  /// state back, and ignores it because the clock is not new.
  const std::string& sender() const { return sender_; }

 private:
  std::vector<crdt::PresenceState> states_;
  /// For each client, the index of its last entry in `states_`.
  std::unordered_map<crdt::ClientId, std::size_t> newest_;
  std::string sender_;
  std::size_t bytes_ = 0;
};

}  // namespace syncline::room
