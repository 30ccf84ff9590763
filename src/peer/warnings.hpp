// Warnings: the lasting faults that `syncline peers` shows, each with its remedy.
#pragma once

#include <map>
#include <string>
#include <utility>

#include "base/log.hpp"
#include "peer/tuning.hpp"

namespace syncline::peer {

/// Thread: the context's executor.
class Warnings {
 public:
  /// The kind of a fault, such as "copy", and what it concerns.
  using Key = std::pair<std::string, std::string>;

  /// Logs `message`, unless the warning is already raised.
  void raise(Key key, std::string message) {
    if (raised_.contains(key)) return;
    log::warning("peer", message);
    if (raised_.size() < tuning::kWarningsMax) raised_.emplace(std::move(key), std::move(message));
  }
  void clear(const Key& key) { raised_.erase(key); }
  const std::map<Key, std::string>& all() const { return raised_; }

  /// `sign` says what has shown that another process uses this peer's key.
  void raise_copy(const std::string& sign) {
    raise({"copy", ""},
          "another running peer has this key, as after copying a data directory: " + sign +
              "; wait until `syncline peers` shows no unsent changes on both, then stop the copy, "
              "start it with an empty data directory and invite it");
  }

 private:
  std::map<Key, std::string> raised_;
};

}  // namespace syncline::peer
