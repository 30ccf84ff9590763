// Coverage: which entries a set of checkpoints stands for.
//
// A checkpoint *covers* the entries whose fingerprints it lists. It forgets those of old entries,
// but *passes* all data entries and checkpoints that its logs reach.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "peer/object/entry.hpp"

namespace syncline::peer {

/// Value type. The checkpoints must outlive it.
class Coverage {
 public:
  struct Reach {
    Sequence listed = 0;
    Sequence passed = 0;
    /// Of the entry at `listed`; empty if no checkpoint states it.
    std::optional<Fingerprint> head;
  };

  void add(const Entry& checkpoint);

  const std::vector<const Entry*>& checkpoints() const { return checkpoints_; }
  const std::map<LogId, Reach>& logs() const { return logs_; }
  Reach reach(const LogId& log) const;
  bool covers(const Hash& hash) const;
  /// Whether one checkpoint reaches at least as far as `other` in each log, and further in one.
  bool passes(const Checkpoint& other) const;

 private:
  std::vector<const Entry*> checkpoints_;
  std::map<LogId, Reach> logs_;
};

bool covers(const Entry& checkpoint, const Hash& hash);

}  // namespace syncline::peer
