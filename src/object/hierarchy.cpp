#include "object/hierarchy.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "object/positions.hpp"

namespace syncline::object {
namespace {

using Entry = Hierarchy::Entry;

constexpr auto kByFraction = [](const Entry* a, const Entry* b) {
  return std::tie(a->fraction, a->id) < std::tie(b->fraction, b->id);
};

/// More entries than this are sorted in together, instead of one by one.
constexpr std::size_t kFiledSinglyMax = 16;

}  // namespace

bool Hierarchy::is_valid(std::string_view position) const {
  return is_position(is_list_ ? position : position.substr(position.rfind('/') + 1));
}

const Entry* Hierarchy::find(std::string_view id) const {
  const auto found = entries_.find(id);
  return found != entries_.end() ? &found->second : nullptr;
}

Entry* Hierarchy::named_parent_of(const Entry& entry) {
  const auto found = entry.named_parent ? entries_.find(*entry.named_parent) : entries_.end();
  return found != entries_.end() ? &found->second : nullptr;
}

std::size_t Hierarchy::index_of(const Entry& entry) const {
  const std::vector<Entry*>& siblings = children(entry.parent);
  return static_cast<std::size_t>(std::ranges::lower_bound(siblings, &entry, kByFraction) -
                                  siblings.begin());
}

bool Hierarchy::is_within(const Entry* entry, const Entry& ancestor) {
  while (entry != nullptr && entry != &ancestor) entry = entry->parent;
  return entry != nullptr;
}

const Entry* Hierarchy::cycle_breaker(const Entry& entry) const {
  if (displaced_.empty()) return nullptr;
  const Entry* top = &entry;
  while (top->parent != nullptr) top = top->parent;
  return top->named_parent && is_within(find(*top->named_parent), entry) ? top : nullptr;
}

void Hierarchy::unfile(Entry& entry) {
  if (!std::exchange(entry.is_filed, false)) return;
  std::vector<Entry*>& siblings = siblings_of(entry);
  siblings.erase(siblings.begin() + static_cast<std::ptrdiff_t>(index_of(entry)));
  displaced_.erase(&entry);
}

void Hierarchy::update(std::span<Change> changes) {
  std::vector<Entry*> unfiled;
  const auto refile = [&](Entry& entry) {
    unfile(entry);
    unfiled.push_back(&entry);
  };
  std::vector<Entry*> removed;
  for (Change& change : changes) {
    if (!change.position) {
      if (const auto found = entries_.find(change.id); found != entries_.end())
        removed.push_back(&found->second);
      continue;
    }
    auto& [id, entry] = *entries_.try_emplace(std::move(change.id)).first;
    entry.id = id;
    refile(entry);
    const std::string& position = *change.position;
    const bool is_usable = is_valid(position);
    const std::size_t slash = is_usable ? position.rfind('/') : std::string::npos;
    entry.named_parent =
        slash != std::string::npos ? std::optional(position.substr(0, slash)) : std::nullopt;
    entry.fraction = is_usable ? position.substr(slash + 1) : "";
  }
  for (Entry* const entry : removed) unfile(*entry);
  for (Entry* const entry : removed)
    while (!entry->children.empty()) refile(*entry->children.back());
  for (Entry* const entry : removed) entries_.erase(entries_.find(entry->id));
  // A missing parent may be back, or a cycle may be open.
  for (Entry* const entry : std::vector(displaced_.begin(), displaced_.end()))
    if (named_parent_of(*entry) != nullptr) refile(*entry);
  file(std::move(unfiled));
}

void Hierarchy::file(std::vector<Entry*> unfiled) {
  for (Entry* const entry : unfiled) entry->parent = named_parent_of(*entry);
  // Each new cycle has one of these entries. Its smallest ID goes to the top level.
  const std::uint64_t first_walk = walks_ + 1;
  for (std::size_t i = 0, count = unfiled.size(); i < count; ++i) {
    Entry* at = unfiled[i];
    // Nothing leads back to a leaf, unless it names itself.
    if (count == 1 && at->children.empty() && at->parent != at) break;
    for (++walks_; at != nullptr && at->walk < first_walk; at = at->parent) at->walk = walks_;
    if (at == nullptr || at->walk != walks_) continue;
    Entry* least = at;
    for (Entry* other = at->parent; other != at; other = other->parent)
      if (other->id < least->id) least = other;
    if (least->is_filed) unfiled.push_back(least);
    unfile(*least);
    least->parent = nullptr;
  }
  const bool is_single = unfiled.size() <= kFiledSinglyMax;
  std::unordered_set<std::vector<Entry*>*> unsorted;
  for (Entry* const entry : unfiled) {
    entry->is_filed = true;
    if (entry->named_parent && entry->parent == nullptr) displaced_.insert(entry);
    std::vector<Entry*>& siblings = siblings_of(*entry);
    siblings.insert(
        is_single ? std::ranges::lower_bound(siblings, entry, kByFraction) : siblings.end(), entry);
    if (!is_single) unsorted.insert(&siblings);
  }
  for (std::vector<Entry*>* const siblings : unsorted) std::ranges::sort(*siblings, kByFraction);
}

std::pair<std::string_view, std::string_view> Hierarchy::gap_at(const Entry* own,
                                                                const Entry* parent,
                                                                std::size_t index) const {
  const std::vector<Entry*>& siblings = children(parent);
  if (own != nullptr && own->parent == parent && index_of(*own) < index) ++index;
  const std::string_view low = index == 0 ? std::string_view() : siblings[index - 1]->fraction;
  auto next = std::ranges::upper_bound(siblings, low, {}, &Entry::fraction);
  if (next != siblings.end() && *next == own) ++next;
  return {low, next != siblings.end() ? (*next)->fraction : std::string_view()};
}

}  // namespace syncline::object
