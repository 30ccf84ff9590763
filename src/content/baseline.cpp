#include "content/baseline.hpp"

#include <algorithm>

#include "content/record_match.hpp"
#include "content/text_difference.hpp"
#include "content/writer.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

/// Sets the IDs of the parts of `json`. `is_copy`: it is the JSON form of `stored`.
void identify(const Element& stored, const Value& json, bool is_copy, Baseline::Units& units) {
  if (is_type(stored, TypeKind::kMap) && json.is_object()) {
    const Map map(*type_in(stored));
    units.parts.reserve(json.members().size());
    for (const auto& [name, member] : json.members()) {
      Baseline::Units& part = units.parts.emplace_back(Baseline::Units{map.entry_id(name), {}});
      if (part.id && (member.is_object() || member.is_array()))
        identify(*map.get(name), member, is_copy, part);
    }
  }
  if (!is_type(stored, TypeKind::kArray) || !json.is_array()) return;
  const std::vector<Element> elements = Array(*type_in(stored)).elements();
  const std::vector<ID> ids = element_ids(*type_in(stored));
  std::vector<Pairing> pairings;
  if (!is_copy) {
    const Value current = to_json(stored);
    pairings = match_records(listed(current.items()), listed(json.items()));
  }
  units.parts.resize(json.items().size());
  for (std::size_t i = 0; i < units.parts.size(); ++i) {
    if (!is_copy && !pairings[i].is_same()) continue;
    const std::size_t at = is_copy ? i : pairings[i].from;
    if (at >= ids.size()) break;  // Only in a list with text, as Yjs 14 makes them.
    units.parts[i].id = ids[at];
    identify(elements[at], json.items()[i], is_copy, units.parts[i]);
  }
}

Baseline baseline_of(SharedType& type, Value json, bool is_copy) {
  Baseline baseline{std::move(json), {}};
  if (type.parent() != nullptr) baseline.units.id = type.id();
  identify(&type, baseline.json, is_copy, baseline.units);
  return baseline;
}

}  // namespace

Baseline Baseline::of(SharedType& type) { return baseline_of(type, type.to_json(), true); }

Baseline Baseline::of(SharedType& type, Value json) {
  return baseline_of(type, std::move(json), false);
}

SeenMembers::SeenMembers(Seen map) : absent_{map.has_baseline} {
  if (map.json == nullptr || !map.json->is_object()) return;
  for (const auto& [name, member] : map.json->members())
    members_.emplace(name, map.at(members_.size(), member));
}

Seen SeenMembers::operator[](std::string_view name) const {
  const auto found = members_.find(name);
  return found != members_.end() ? found->second : absent_;
}

Value merge_values(const Value& base, const Value& ours, const Value& theirs) {
  if (ours == base) return theirs;
  if (!base.is_object() || !ours.is_object() || !theirs.is_object()) return ours;
  const SeenMembers read({true, &base});
  const SeenMembers written({true, &ours});
  const SeenMembers stored({true, &theirs});
  Value::Object merged;
  for (const auto& [name, member] : ours.members()) {
    const Value* const before = read[name].json;
    const Value* const now = stored[name].json;
    if (before != nullptr && now != nullptr)
      merged.emplace_back(name, merge_values(*before, member, *now));
    else if (before == nullptr || *before != member)
      merged.emplace_back(name, member);
  }
  for (const auto& [name, member] : theirs.members())
    if (read[name].json == nullptr && written[name].json == nullptr)
      merged.emplace_back(name, member);
  return merged;
}

std::string merge_strings(std::string_view base, std::string_view ours, std::string_view theirs) {
  std::vector<TextDifference> changes = character_differences(base, theirs);
  const std::size_t theirs_end = changes.size();
  for (TextDifference& change : character_differences(base, ours))
    changes.push_back(std::move(change));
  std::ranges::inplace_merge(changes, changes.begin() + static_cast<std::ptrdiff_t>(theirs_end), {},
                             &TextDifference::index);
  changes.erase(std::unique(changes.begin(), changes.end()), changes.end());
  std::string merged;
  std::size_t units = 0;
  const auto pass_until = [&](std::size_t end) {
    const std::size_t bytes = end > units ? encoding::utf16_offset(base, end - units) : 0;
    const std::string_view passed = base.substr(0, bytes);
    base.remove_prefix(bytes);
    units = std::max(units, end);
    return passed;
  };
  for (const TextDifference& change : changes) {
    merged += pass_until(change.index);
    merged += change.inserted;
    pass_until(change.index + encoding::utf16_length(change.removed));
  }
  return merged += base;
}

}  // namespace syncline::content
