#include "peer/ledger.hpp"

#include <algorithm>
#include <utility>

#include "peer/tuning.hpp"

namespace syncline::peer {
namespace {

std::span<const Hash> parents_of(const Entry& entry) {
  const Data* const data = entry.as<Data>();
  return data != nullptr ? data->parents : std::span<const Hash>();
}

}  // namespace

// ---- changes ----

void Ledger::add(Entry entry) {
  const Hash hash = entry.hash;
  const auto [place, added] = nodes_.try_emplace(hash, Node{std::move(entry)});
  if (!added) return;
  Node& node = place->second;
  bytes_ += node.entry.size;
  const Data* const data = node.entry.as<Data>();
  if (data == nullptr) {
    controls_.insert(hash);
    membership_.add(node.entry);
    stale_ = true;
    return;
  }
  data_bytes_ += node.entry.size;
  if (stale_) return;
  Log& log = logs_[data->log];
  log.entries.emplace(data->sequence, &node);
  extend(data->log, log);
  const bool named = missing_.erase(hash) != 0;
  if (!named && !within_limit(*data)) return;
  if (!named) tips_.insert(hash);
  count(hash);
}

void Ledger::add_key(KeyId key) { stale_ = keys_.insert(key).second || stale_; }

void Ledger::settle() {
  if (!std::exchange(stale_, false)) return;
  prune();
  index_logs();
  tips_ = missing_ = frontier_ = {};
  waiting_.clear();
  unshown_.clear();
  unapplied_.clear();
  for (auto& [hash, node] : nodes_) {
    node.counts = node.applied = false;
    node.next_parent = 0;
    if (const Data* data = node.entry.as<Data>(); data != nullptr && within_limit(*data))
      tips_.insert(hash);
  }
  for (Node* checkpoint : checkpoints_) count(checkpoint->entry.hash);
  for (const Hash& hash : std::vector(tips_.begin(), tips_.end())) count(hash);
  for (const Hash& control : controls_) {
    const auto* const revoke = find(control)->as<Revoke>();
    if (revoke == nullptr || membership_.deleted()) continue;
    for (const Hash& head : revoke->heads) {
      tips_.erase(head);
      count(head);
    }
  }
  for (auto& [hash, node] : nodes_)
    if (node.shown && !node.applied) unapplied_.push_back(&node);
}

/// A member that cannot read a checkpoint yet still needs the entries behind it. A relay does not.
void Ledger::find_checkpoints() {
  checkpoints_.clear();
  for (const Hash& control : controls_) {
    Node& node = nodes_.at(control);
    const auto* checkpoint = node.entry.as<Checkpoint>();
    if (checkpoint != nullptr && (keys_.empty() || keys_.contains(checkpoint->key)))
      checkpoints_.push_back(&node);
  }
}

void Ledger::prune() {
  find_checkpoints();
  std::vector<Hash> dropped;
  for (const auto& [hash, node] : nodes_) {
    const bool content = !node.entry.is_control() || node.entry.as<Checkpoint>() != nullptr;
    if (content && (membership_.deleted() || covers(hash))) dropped.push_back(hash);
  }
  for (const Hash& hash : dropped) {
    const std::size_t size = nodes_.extract(hash).mapped().entry.size;
    bytes_ -= size;
    if (controls_.erase(hash) == 0) data_bytes_ -= size;
    pruned_ = true;
  }
  find_checkpoints();
}

void Ledger::index_logs() {
  for (auto& [id, log] : logs_) log = {.reported = log.reported};
  for (const Node* checkpoint : checkpoints_)
    for (const auto& [id, sequence] : checkpoint->entry.as<Checkpoint>()->logs)
      logs_[id].base = std::max(logs_[id].base, sequence);
  for (const auto& [hash, node] : nodes_)
    if (const Data* data = node.entry.as<Data>())
      logs_[data->log].entries.emplace(data->sequence, &node);
  for (auto& [id, log] : logs_) extend(id, log);
}

void Ledger::extend(const LogId& id, Log& log) {
  const Sequence limit = membership_.limit(id);
  log.length = std::max(log.length, log.base);
  while (log.length < limit && log.entries.contains(log.length + 1)) ++log.length;
  if (log.length != log.reported) changed_logs_.insert(id);
}

void Ledger::count(const Hash& hash) {
  std::vector<Node*> counted;
  const auto visit = [&](const Hash& named) {
    const auto found = nodes_.find(named);
    if (found == nodes_.end()) {
      if (!covers(named)) missing_.insert(named);
    } else if (!std::exchange(found->second.counts, true)) {
      counted.push_back(&found->second);
    }
  };
  visit(hash);
  for (std::size_t i = 0; i < counted.size(); ++i) {
    for (const Hash& parent : parents_of(counted[i]->entry)) {
      tips_.erase(parent);
      visit(parent);
    }
  }
  for (auto node = counted.rbegin(); node != counted.rend(); ++node) try_apply(**node);
}

void Ledger::try_apply(Node& first) {
  const auto is_done = [this](const Hash& parent) {
    const auto found = nodes_.find(parent);
    return found == nodes_.end() ? covers(parent) : found->second.applied;
  };
  for (std::vector<Node*> ready{&first}; !ready.empty();) {
    Node& node = *ready.back();
    ready.pop_back();
    const Entry& entry = node.entry;
    const Data* const data = entry.as<Data>();
    const auto* const checkpoint = entry.as<Checkpoint>();
    if (node.applied || (data == nullptr && checkpoint == nullptr)) continue;
    if (!keys_.contains(data != nullptr ? data->key : checkpoint->key)) continue;
    const std::span<const Hash> parents = parents_of(entry);
    while (node.next_parent < parents.size() && is_done(parents[node.next_parent]))
      ++node.next_parent;
    if (node.next_parent < parents.size()) {
      waiting_.emplace(parents[node.next_parent], &node);
      continue;
    }
    node.applied = true;
    if (!node.shown) unshown_.push_back(&node);
    for (const Hash& parent : parents) frontier_.erase(parent);
    frontier_.insert(entry.hash);
    const auto [begin, end] = waiting_.equal_range(entry.hash);
    for (auto child = begin; child != end; ++child) ready.push_back(child->second);
    waiting_.erase(begin, end);
  }
}

// ---- the held entries ----

bool Ledger::covers(const Hash& hash) const {
  return std::ranges::any_of(checkpoints_, [&](const Node* checkpoint) {
    return std::ranges::binary_search(checkpoint->entry.as<Checkpoint>()->covered,
                                      fingerprint_of(hash));
  });
}

/// An entry that a checkpoint has passed without covering it is on another branch of its log.
bool Ledger::within_limit(const Data& data) const {
  const auto log = logs_.find(data.log);
  return data.sequence <= membership_.limit(data.log) &&
         (log == logs_.end() || data.sequence > log->second.base);
}

const Entry* Ledger::find(const Hash& hash) const {
  const auto found = nodes_.find(hash);
  return found == nodes_.end() ? nullptr : &found->second.entry;
}

const Entry* Ledger::find(const Position& position) const {
  const auto log = logs_.find(position.log);
  if (log == logs_.end()) return nullptr;
  const auto found = log->second.entries.find(position.sequence);
  return found == log->second.entries.end() ? nullptr : &found->second->entry;
}

bool Ledger::would_count(const Entry& entry) const {
  return missing_.contains(entry.hash) || within_limit(*entry.as<Data>());
}

bool Ledger::has_successor(const Entry& entry) const {
  const Data& data = *entry.as<Data>();
  const auto log = logs_.find(data.log);
  if (log == logs_.end()) return false;
  const auto [begin, end] = log->second.entries.equal_range(data.sequence + 1);
  return std::any_of(begin, end, [&](const auto& next) {
    return parents_of(next.second->entry).front() == entry.hash;
  });
}

Sequence Ledger::length(const LogId& log) const {
  const auto found = logs_.find(log);
  return found == logs_.end() ? 0 : found->second.length;
}

std::vector<LogId> Ledger::logs() const {
  std::vector<LogId> ids;
  for (const auto& [id, log] : logs_) ids.push_back(id);
  return ids;
}

std::vector<const Entry*> Ledger::entries() const {
  std::vector<const Entry*> all;
  for (const Hash& control : controls_) all.push_back(find(control));
  for (const auto& [id, log] : logs_)
    for (const auto& [sequence, node] : log.entries) all.push_back(&node->entry);
  return all;
}

std::size_t Ledger::checkpoint_bytes() const {
  std::size_t sum = 0;
  for (const Node* checkpoint : checkpoints_) sum += checkpoint->entry.size;
  return sum;
}

// ---- the state ----

std::vector<const Entry*> Ledger::applied() const {
  std::vector<const Entry*> order;
  for (const Node* checkpoint : checkpoints_)
    if (checkpoint->applied) order.push_back(&checkpoint->entry);
  std::map<const Entry*, std::size_t> blockers;
  std::multimap<const Entry*, const Entry*> children;
  std::map<Hash, const Entry*> ready;
  for (const auto& [hash, node] : nodes_) {
    if (!node.applied || node.entry.is_control()) continue;
    std::size_t& count = blockers[&node.entry];
    for (const Hash& name : parents_of(node.entry)) {
      const Entry* const parent = find(name);
      if (parent == nullptr || parent->is_control()) continue;
      children.emplace(parent, &node.entry);
      ++count;
    }
    if (count == 0) ready.emplace(hash, &node.entry);
  }
  while (!ready.empty()) {
    order.push_back(ready.extract(ready.begin()).mapped());
    const auto [begin, end] = children.equal_range(order.back());
    for (auto child = begin; child != end; ++child)
      if (--blockers[child->second] == 0) ready.emplace(child->second->hash, child->second);
  }
  return order;
}

Checkpoint Ledger::summarize() const {
  Checkpoint summary;
  for (const auto& [id, log] : logs_) {
    Sequence last = log.base;
    for (const auto& [sequence, node] : log.entries)
      if (node->applied) last = std::max(last, sequence);
    if (last > 0) summary.logs.push_back({id, last});
  }
  std::vector<Fingerprint>& covered = summary.covered;
  for (const auto& [hash, node] : nodes_)
    if (node.applied) covered.push_back(fingerprint_of(hash));
  for (const Node* checkpoint : checkpoints_) {
    const std::vector<Fingerprint>& earlier = checkpoint->entry.as<Checkpoint>()->covered;
    const auto middle = covered.insert(covered.end(), earlier.begin(), earlier.end());
    std::inplace_merge(covered.begin(), middle, covered.end());
  }
  covered.erase(std::unique(covered.begin(), covered.end()), covered.end());
  return summary;
}

Revoke Ledger::cut(const PublicKey& member, std::vector<Hash> grants) const {
  Revoke revoke{.member = member, .grants = std::move(grants)};
  for (const auto& [id, log] : logs_) {
    if (std::ranges::find(revoke.grants, id.grant) == revoke.grants.end()) continue;
    Sequence last = log.base;
    // A forked log may have several heads.
    std::set<Hash> heads;
    for (const auto& [sequence, node] : log.entries) {
      if (!node->applied) continue;
      last = std::max(last, sequence);
      for (const Hash& parent : parents_of(node->entry)) heads.erase(parent);
      heads.insert(node->entry.hash);
    }
    if (last > 0) revoke.cut.push_back({id, last});
    revoke.heads.insert(revoke.heads.end(), heads.begin(), heads.end());
  }
  return revoke;
}

std::vector<const Entry*> Ledger::take_applied() {
  std::vector<const Entry*> fresh;
  for (Node* node : std::exchange(unshown_, {})) {
    node->shown = true;
    fresh.push_back(&node->entry);
  }
  return fresh;
}

std::vector<Hash> Ledger::retracted() const {
  std::set<Hash> heads;
  for (const Node* node : unapplied_)
    if (!node->applied) heads.insert(node->entry.hash);
  for (const Node* node : unapplied_)
    for (const Hash& parent : parents_of(node->entry)) heads.erase(parent);
  return {heads.begin(), heads.end()};
}

void Ledger::forget_retracted() {
  for (Node* node : std::exchange(unapplied_, {})) node->shown = node->applied;
}

LogChanges Ledger::take_log_changes() {
  LogChanges changes;
  for (const LogId& id : std::exchange(changed_logs_, {})) {
    Log& log = logs_.at(id);
    const Sequence before = std::exchange(log.reported, log.length);
    if (log.length != before)
      (log.length > before ? changes.grown : changes.cut).push_back({id, log.length});
  }
  return changes;
}

// ---- payloads ----

bool Ledger::evict_payloads() {
  bool evicted = false;
  for (auto& [hash, node] : nodes_) {
    Entry& entry = node.entry;
    const bool large = entry.size - entry.header_bytes > tuning::kResidentPayloadBytes;
    if (!large || !(node.shown || keys_.empty())) continue;
    const ByteView header = ByteView(*entry.bytes).first(entry.header_bytes);
    entry.bytes = share({header.begin(), header.end()});
    evicted = true;
  }
  return evicted;
}

void Ledger::restore_payload(const Entry& entry) {
  if (const auto found = nodes_.find(entry.hash); found != nodes_.end())
    found->second.entry.bytes = entry.bytes;
}

}  // namespace syncline::peer
