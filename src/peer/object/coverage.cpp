#include "peer/object/coverage.hpp"

#include <algorithm>

namespace syncline::peer {
namespace {

bool reaches_beyond(const Checkpoint& checkpoint, const Checkpoint& other) {
  std::map<LogId, Sequence> ahead;
  for (const auto& [log, sequence] : checkpoint.logs) ahead[log] = sequence;
  bool further = false;
  for (const auto& [log, sequence] : other.logs) {
    const auto found = ahead.extract(log);
    if (found.empty() || found.mapped() < sequence) return false;
    further = further || found.mapped() > sequence;
  }
  return further || !ahead.empty();
}

}  // namespace

bool covers(const Entry& checkpoint, const Hash& hash) {
  return std::ranges::binary_search(checkpoint.as<Checkpoint>()->covered, fingerprint_of(hash));
}

void Coverage::add(const Entry& checkpoint) {
  checkpoints_.push_back(&checkpoint);
  const Checkpoint& body = *checkpoint.as<Checkpoint>();
  for (std::size_t i = 0; i < body.logs.size(); ++i) {
    const auto& [log, sequence] = body.logs[i];
    Reach& reach = logs_[log];
    if (!body.heads.empty()) reach.passed = std::max(reach.passed, sequence);
    if (sequence > reach.listed) reach.head.reset();
    reach.listed = std::max(reach.listed, sequence);
    if (sequence == reach.listed && i < body.heads.size()) reach.head = body.heads[i];
  }
}

Coverage::Reach Coverage::reach(const LogId& log) const {
  const auto found = logs_.find(log);
  return found == logs_.end() ? Reach() : found->second;
}

bool Coverage::covers(const Hash& hash) const {
  return std::ranges::any_of(
      checkpoints_, [&](const Entry* checkpoint) { return peer::covers(*checkpoint, hash); });
}

bool Coverage::passes(const Checkpoint& other) const {
  return std::ranges::any_of(checkpoints_, [&](const Entry* checkpoint) {
    const Checkpoint& body = *checkpoint->as<Checkpoint>();
    return &body != &other && !body.heads.empty() && reaches_beyond(body, other);
  });
}

}  // namespace syncline::peer
