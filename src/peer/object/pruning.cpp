#include "peer/object/pruning.hpp"

#include <algorithm>

namespace syncline::peer {
namespace {

/// One call of plan_pruning().
struct Planner : PruningInput {
  /// Plans as if all co-owners were removed now, without the entries of `doubted`.
  bool doubts_co_owners = false;
  std::optional<PublicKey> doubted = {};
  Pruning result = {};
  /// All checkpoints that may prune, and those of them that no other one replaces.
  Coverage trusted = {};
  Coverage current = {};
  /// The data entries that must stay, and the hashes that they name beyond those.
  std::set<Hash> needed = {};
  std::set<Hash> unresolved = {};

  const Entry* find(const Hash& hash) const {
    const auto found = std::ranges::lower_bound(entries, hash, {}, &Entry::hash);
    return found != entries.end() && (*found)->hash == hash ? *found : nullptr;
  }

  bool within_limit(const Data& data) const { return data.sequence <= membership.limit(data.log); }

  /// Whether a data entry follows it that is under another grant, or that an owner's cut includes.
  bool is_built_on(const Entry& checkpoint) const {
    const Issuer* const issuer = checkpoint.issuer();
    const bool excludes_own = issuer != nullptr && membership.stands(issuer->grant);
    std::set<Hash> visited;
    std::vector<const Entry*> open;
    for (const Entry* entry : entries)
      if (const Data* data = entry->as<Data>(); data != nullptr && within_limit(*data) &&
                                                (!excludes_own || data->log.grant != issuer->grant))
        open.push_back(entry);
    while (!open.empty()) {
      const Data& data = *open.back()->as<Data>();
      open.pop_back();
      for (const Hash& name : data.parents) {
        if (name == checkpoint.hash) return true;
        const Entry* const parent = visited.insert(name).second ? find(name) : nullptr;
        if (parent != nullptr && !parent->is_control()) open.push_back(parent);
      }
    }
    return false;
  }

  /// A void checkpoint holds if a writer has built on it, having pruned what it covers.
  bool is_trusted(const Entry& checkpoint) const {
    if (!keys.empty() && !keys.contains(checkpoint.as<Checkpoint>()->key)) return false;
    const bool is_doubted = doubts_co_owners && checkpoint.issuer() != nullptr;
    return (!is_doubted && membership.is_valid(checkpoint)) || is_built_on(checkpoint);
  }

  bool is_replaced(const Entry& checkpoint) const {
    return trusted.covers(checkpoint.hash) || trusted.passes(*checkpoint.as<Checkpoint>());
  }

  void find_checkpoints() {
    for (const Entry* entry : entries)
      if (entry->as<Checkpoint>() != nullptr && is_trusted(*entry)) trusted.add(*entry);
    for (const Entry* checkpoint : trusted.checkpoints())
      if (!is_replaced(*checkpoint)) current.add(*checkpoint);
  }

  void find_needed() {
    std::vector<const Entry*> open;
    for (const Entry* entry : entries) {
      const Data* const data = entry->as<Data>();
      if (data != nullptr && !trusted.covers(entry->hash) &&
          !is_passed(*data, trusted, membership) &&
          (within_limit(*data) || shown.contains(entry->hash)) &&
          (!doubted || membership.signer_of(*entry) != doubted)) {
        needed.insert(entry->hash);
        open.push_back(entry);
      }
    }
    while (!open.empty()) {
      const Data& data = *open.back()->as<Data>();
      open.pop_back();
      for (const Hash& name : data.parents) {
        if (current.covers(name)) continue;
        const Entry* const parent = find(name);
        if (parent == nullptr || parent->is_control() || trusted.covers(name)) {
          unresolved.insert(name);
        } else if (needed.insert(name).second) {
          open.push_back(parent);
        }
      }
    }
  }

  void sort_checkpoint(const Entry& checkpoint) {
    const bool is_trusted = std::ranges::count(trusted.checkpoints(), &checkpoint) > 0;
    const bool replaced = is_replaced(checkpoint);
    const bool stays = !replaced || std::ranges::any_of(unresolved, [&](const Hash& name) {
      return name == checkpoint.hash || (is_trusted && covers(checkpoint, name));
    });
    if (!stays)
      (trusted.covers(checkpoint.hash) ? result.covered : result.passed).push_back(checkpoint.hash);
    if (stays && is_trusted) result.coverage.add(checkpoint);
    if (stays && replaced) result.outdated.insert(checkpoint.hash);
  }

  void sort_data(const Entry& entry) {
    if (trusted.covers(entry.hash)) {
      result.covered.push_back(entry.hash);
    } else if (!needed.contains(entry.hash) && is_passed(*entry.as<Data>(), trusted, membership)) {
      result.passed.push_back(entry.hash);
    }
  }
};

}  // namespace

bool is_passed(const Data& data, const Coverage& coverage, const Membership& membership) {
  return data.sequence <= coverage.reach(data.log).passed &&
         !membership.is_forked_at({data.log, data.sequence});
}

Pruning plan_pruning(const PruningInput& input) {
  Planner planner{input};
  if (input.membership.erased()) {
    for (const Entry* entry : input.entries)
      if (!entry->is_control() || entry->as<Checkpoint>() != nullptr)
        planner.result.covered.push_back(entry->hash);
    return std::move(planner.result);
  }
  planner.find_checkpoints();
  if (planner.trusted.checkpoints().empty()) return {};
  planner.find_needed();
  for (const Entry* entry : input.entries) {
    if (entry->as<Checkpoint>() != nullptr) planner.sort_checkpoint(*entry);
    if (!entry->is_control()) planner.sort_data(*entry);
  }
  return std::move(planner.result);
}

std::set<Hash> find_reserve(const PruningInput& input) {
  if (!input.membership.has_co_owners() || input.membership.deleted()) return {};
  Planner planner{input, true};
  planner.find_checkpoints();
  std::set<PublicKey> issuers;
  for (const Entry* entry : input.entries)
    if (entry->as<Checkpoint>() != nullptr && entry->issuer() != nullptr &&
        std::ranges::count(planner.trusted.checkpoints(), entry) == 0)
      issuers.insert(entry->issuer()->member);
  if (issuers.empty()) return {};
  if (issuers.size() == 1) planner.doubted = *issuers.begin();
  planner.find_needed();
  std::set<Hash> reserve = std::move(planner.needed);
  for (const Entry* checkpoint : planner.trusted.checkpoints())
    planner.sort_checkpoint(*checkpoint);
  for (const Entry* checkpoint : planner.result.coverage.checkpoints())
    reserve.insert(checkpoint->hash);
  return reserve;
}

}  // namespace syncline::peer
