#include "peer/object/ledger.hpp"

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
  if (const auto reserved = reserve_.extract(hash)) bytes_ -= reserved.mapped().size;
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
  // Building on a co-owner's checkpoint releases the reserve.
  const auto is_control = [this](const Hash& parent) { return controls_.contains(parent); };
  stale_ = stale_ || (!reserve_.empty() && std::ranges::any_of(data->parents, is_control));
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

Entry Ledger::extract(const Hash& hash) {
  Entry entry = std::move(nodes_.extract(hash).mapped().entry);
  if (controls_.erase(hash) == 0) data_bytes_ -= entry.size;
  stale_ = true;
  return entry;
}

void Ledger::drop(const Hash& hash) {
  bytes_ -= extract(hash).size;
  pruned_ = true;
}

void Ledger::ignore(const Hash& hash) {
  if (ignored_.size() >= tuning::kIgnoredCheckpointsMax) ignored_.erase(ignored_.begin());
  ignored_.insert(hash);
}

void Ledger::settle() {
  if (!stale_) return;
  prune();
  has_unlinked_ = false;
  index_logs();
  tips_ = missing_ = frontier_ = kept_beyond_cuts_ = {};
  waiting_.clear();
  unshown_.clear();
  unapplied_.clear();
  for (auto& [hash, node] : nodes_) {
    node.counts = node.applied = false;
    node.next_parent = 0;
    if (const Data* data = node.entry.as<Data>(); data != nullptr && within_limit(*data))
      tips_.insert(hash);
  }
  for (const Entry* checkpoint : coverage_.checkpoints()) count(checkpoint->hash);
  for (const Hash& hash : std::vector(tips_.begin(), tips_.end())) count(hash);
  for (const Hash& control : controls_) {
    const Entry& entry = *find(control);
    if (entry.as<Revoke>() != nullptr && !membership_.erased() && membership_.is_valid(entry) &&
        !membership_.is_inherited(entry))
      count_heads(*entry.as<Revoke>());
  }
  for (auto& [hash, node] : nodes_)
    if (node.shown && !node.applied) unapplied_.push_back(&node);
  stale_ = false;
}

void Ledger::count_heads(const Revoke& revoke) {
  const bool passed = std::ranges::all_of(revoke.cut, [this](const Position& last) {
    return last.sequence <= coverage_.reach(last.log).passed;
  });
  for (const Hash& head : revoke.heads) {
    if (passed && !nodes_.contains(head)) continue;
    tips_.erase(head);
    count(head);
  }
}

void Ledger::prune() {
  for (auto& [hash, entry] : std::exchange(reserve_, {})) {
    entry.is_control() ? void(controls_.insert(hash)) : void(data_bytes_ += entry.size);
    nodes_.emplace(hash, Node{std::move(entry)});
  }
  std::vector<const Entry*> entries;
  std::set<Hash> shown;
  for (const auto& [hash, node] : nodes_) {
    entries.push_back(&node.entry);
    const Data* const data = node.entry.as<Data>();
    if (node.shown && data != nullptr && data->sequence > membership_.limit(data->log))
      shown.insert(hash);
  }
  const PruningInput input{membership_, entries, keys_, shown};
  Pruning plan = plan_pruning(input);
  const bool keeps_reserve =
      holder_ && membership_.role_of(*holder_) != Role::kWriter && holder_ != membership_.founder();
  const std::set<Hash> reserve = keeps_reserve ? find_reserve(input) : std::set<Hash>();
  const auto remove = [&](const Hash& hash) {
    reserve.contains(hash) ? void(reserve_.emplace(hash, extract(hash))) : drop(hash);
  };
  std::ranges::for_each(plan.covered, remove);
  for (const Hash& hash : plan.passed) {
    unproven_ = unproven_ || nodes_.at(hash).shown;
    if (controls_.contains(hash)) ignore(hash);
    remove(hash);
  }
  // The checkpoint that made the others outdated has lost its force.
  if (plan.coverage.checkpoints().empty()) ignored_.clear();
  coverage_ = std::move(plan.coverage);
  outdated_ = std::move(plan.outdated);
}

void Ledger::index_logs() {
  for (auto& [id, log] : logs_) log = {.reported = log.reported};
  for (const auto& [id, reach] : coverage_.logs()) logs_[id].base = reach.listed;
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
      if (!coverage_.covers(named)) missing_.insert(named);
    } else if (!std::exchange(found->second.counts, true)) {
      counted.push_back(&found->second);
      // Building on a former owner's checkpoint puts it in force.
      stale_ = stale_ || found->second.entry.is_control();
    }
  };
  visit(hash);
  for (std::size_t i = 0; i < counted.size(); ++i) {
    for (const Hash& parent : awaited_parents(counted[i]->entry)) {
      tips_.erase(parent);
      visit(parent);
    }
  }
  for (auto node = counted.rbegin(); node != counted.rend(); ++node) try_apply(**node);
}

void Ledger::try_apply(Node& first) {
  const auto is_done = [this](const Hash& parent) {
    const auto found = nodes_.find(parent);
    return found == nodes_.end() ? coverage_.covers(parent) : found->second.applied;
  };
  for (std::vector<Node*> ready{&first}; !ready.empty();) {
    Node& node = *ready.back();
    ready.pop_back();
    const Entry& entry = node.entry;
    const Data* const data = entry.as<Data>();
    const auto* const checkpoint = entry.as<Checkpoint>();
    if (node.applied || (data == nullptr && checkpoint == nullptr)) continue;
    if (!keys_.contains(data != nullptr ? data->key : checkpoint->key)) continue;
    const std::span<const Hash> parents = awaited_parents(entry);
    while (node.next_parent < parents.size() && is_done(parents[node.next_parent]))
      ++node.next_parent;
    if (node.next_parent < parents.size()) {
      waiting_.emplace(parents[node.next_parent], &node);
      continue;
    }
    node.applied = true;
    if (!node.shown) unshown_.push_back(&node);
    for (const Hash& parent : parents) frontier_.erase(parent);
    if (!outdated_.contains(entry.hash)) frontier_.insert(entry.hash);
    has_unlinked_ = has_unlinked_ || parents.size() < parents_of(entry).size();
    if (data != nullptr && data->sequence > membership_.limit(data->log) &&
        !membership_.is_forked_at({data->log, data->sequence}))
      kept_beyond_cuts_.insert(data->log.grant);
    const auto [begin, end] = waiting_.equal_range(entry.hash);
    for (auto child = begin; child != end; ++child) ready.push_back(child->second);
    waiting_.erase(begin, end);
  }
}

// ---- the held entries ----

/// A checkpoint of version 0.2 does not state its heads, so its successors cannot keep them.
std::span<const Hash> Ledger::awaited_parents(const Entry& entry) const {
  const Data* const data = entry.as<Data>();
  if (data == nullptr || data->sequence == 1) return parents_of(entry);
  const Coverage::Reach reach = coverage_.reach(data->log);
  const bool forgotten =
      reach.passed == data->sequence - 1 && !reach.head && !knows(data->parents.front());
  return parents_of(entry).subspan(forgotten ? 1 : 0);
}

/// An entry that a checkpoint reaches without covering it is old, or on another branch of its log.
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
  if (missing_.contains(entry.hash)) return true;
  if (const Data* data = entry.as<Data>()) return within_limit(*data);
  if (!membership_.is_valid(entry)) return false;
  return (!coverage_.covers(entry.hash) && !coverage_.passes(*entry.as<Checkpoint>())) ||
         std::ranges::any_of(missing_, [&](const Hash& hash) { return covers(entry, hash); });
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
  for (const auto& [hash, entry] : reserve_) all.push_back(&entry);
  return all;
}

std::size_t Ledger::checkpoint_bytes() const {
  std::size_t sum = 0;
  for (const Entry* checkpoint : coverage_.checkpoints()) sum += checkpoint->size;
  return sum;
}

std::vector<const Entry*> Ledger::uncounted(const PublicKey& author) const {
  const auto is_own = [&](const LogId& id) {
    const PublicKey* const writer = membership_.author_of(id);
    return writer != nullptr && *writer == author;
  };
  std::vector<const Entry*> found;
  for (const Hash& control : controls_) {
    const Node& node = nodes_.at(control);
    const auto* const checkpoint = node.entry.as<Checkpoint>();
    if (checkpoint != nullptr && !membership_.is_valid(node.entry) && !node.counts &&
        std::ranges::any_of(checkpoint->logs, [&](const Position& last) {
          return is_own(last.log) &&
                 last.sequence > std::max(length(last.log), membership_.limit(last.log));
        }))
      found.push_back(&node.entry);
  }
  for (const auto& [id, log] : logs_) {
    if (!is_own(id)) continue;
    for (auto held = log.entries.upper_bound(log.length); held != log.entries.end(); ++held)
      if (!held->second->counts) found.push_back(&held->second->entry);
  }
  return found;
}

// ---- the state ----

std::vector<const Entry*> Ledger::applied() const {
  std::vector<const Entry*> order;
  for (const Hash& control : controls_)
    if (const Node& node = nodes_.at(control); node.applied) order.push_back(&node.entry);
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

Checkpoint Ledger::summarize(std::size_t fingerprints_max) const {
  std::vector<std::pair<std::optional<Fingerprint>, Position>> ends;
  for (const auto& [id, log] : logs_) {
    std::pair end(coverage_.reach(id).head, Position{id, log.base});
    for (const auto& [sequence, node] : log.entries)
      if (node->applied && sequence > end.second.sequence)
        end = {fingerprint_of(node->entry.hash), {id, sequence}};
    if (end.second.sequence > 0) ends.push_back(end);
  }
  std::ranges::stable_sort(ends, {},
                           [](const auto& end) { return std::pair(!end.first, end.first); });
  Checkpoint summary;
  for (const auto& [head, last] : ends) {
    summary.logs.push_back(last);
    if (head) summary.heads.push_back(*head);
  }
  std::vector<Fingerprint>& covered = summary.covered;
  for (const Entry* checkpoint : coverage_.checkpoints())
    std::ranges::copy(checkpoint->as<Checkpoint>()->covered, std::back_inserter(covered));
  if (covered.size() > fingerprints_max && !summary.heads.empty()) covered = summary.heads;
  for (const auto& [hash, node] : nodes_) {
    if (node.applied) covered.push_back(fingerprint_of(hash));
    if (!node.counts || node.applied) continue;
    for (const Hash& parent : parents_of(node.entry))
      if (coverage_.covers(parent)) covered.push_back(fingerprint_of(parent));
  }
  std::ranges::sort(covered);
  covered.erase(std::unique(covered.begin(), covered.end()), covered.end());
  return summary;
}

std::map<PublicKey, std::vector<Hash>> Ledger::kept_beyond_cuts() const {
  std::map<PublicKey, std::vector<Hash>> grants;
  for (const Hash& grant : kept_beyond_cuts_)
    grants[membership_.find_grant(grant)->member].push_back(grant);
  grants.erase(membership_.founder());
  return grants;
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
  for (const Hash& control : controls_) {
    const Entry& entry = *find(control);
    if (entry.issuer() != nullptr && std::ranges::count(revoke.grants, entry.issuer()->grant) > 0 &&
        membership_.is_valid(entry) && !membership_.is_inherited(entry))
      revoke.upheld.push_back(control);
  }
  return revoke;
}

std::vector<const Entry*> Ledger::take_applied() {
  std::vector<const Entry*> fresh = unshown();
  for (Node* node : std::exchange(unshown_, {})) node->shown = true;
  return fresh;
}

std::vector<const Entry*> Ledger::unshown() const {
  std::vector<const Entry*> fresh;
  fresh.reserve(unshown_.size());
  for (const Node* node : unshown_) fresh.push_back(&node->entry);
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
  if (const auto found = reserve_.find(entry.hash); found != reserve_.end())
    found->second.bytes = entry.bytes;
}

}  // namespace syncline::peer
