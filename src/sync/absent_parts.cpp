#include "sync/absent_parts.hpp"

#include "access/authorship.hpp"
#include "access/sight.hpp"
#include "access/touches.hpp"
#include "crdt/inspect.hpp"

namespace syncline::sync {
namespace {

access::Place place_of_member(const content::TreeTouch& member) {
  const crdt::Doc& doc = member.type->doc();
  const crdt::ID item = *crdt::Map(*member.type).entry_id(*member.key);
  access::Place place = access::place_of(doc, {crdt::unit_at(doc, item)->parent, std::nullopt});
  place.steps.push_back({.key = *member.key});
  return place;
}

}  // namespace

Selected selected_of(const content::TreeTouch& member, const Value& only) {
  const Result<access::Selection> selection = access::parse_selection(only);
  const auto sight =
      selection.ok() ? access::Sight::of(access::Rules::open(), {}, {}, *selection) : nullptr;
  if (!sight) return Selected::kAllButHidden;
  if (sight->way_to(place_of_member(member), access::Authorship()).shown() != access::Shown::kAll)
    return Selected::kPart;
  return sight->mark() == access::view_of_copy(member.type->doc().state_vector())
             ? Selected::kAll
             : Selected::kAllButHidden;
}

bool may_hide_part_of(const content::TreeTouch& member, const Value& rules) {
  const Result<access::Rules> parsed = access::Rules::parse(rules);
  if (!parsed.ok() || !parsed->reads_parts()) return true;
  const access::Place place = place_of_member(member);
  for (const access::Rule& rule : parsed->rules()) {
    if (!rule.actions.contains(access::Action::kRead) || !rule.covers_root(place.root)) continue;
    for (const access::Pattern& pattern : rule.patterns) {
      access::Pattern::Met met = pattern.at_root();
      for (const access::Step& step : place.steps) met = pattern.below(met, step);
      if (pattern.reaches_below(met) && !pattern.names(met)) return true;
    }
  }
  return false;
}

}  // namespace syncline::sync
