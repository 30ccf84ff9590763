#include "sync/absent_parts.hpp"

#include <algorithm>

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

bool selects_all_of(const access::Place& place, const Value& only) {
  const Result<access::Selection> selection = access::parse_selection(only);
  const auto sight =
      selection.ok() ? access::Sight::of(access::Rules::open(), {}, {}, *selection) : nullptr;
  return !sight || sight->way_to(place, access::Authorship()).shown() == access::Shown::kAll;
}

bool reaches_into(const access::Place& place, std::string_view read_path) {
  const std::string root = read_path.starts_with("*:") ? "*:" : place.root + ":";
  if (!read_path.starts_with(root)) return false;
  const Result<access::Pattern> pattern = access::Pattern::parse(read_path.substr(root.size()));
  if (!pattern.ok()) return false;
  access::Pattern::Met met = pattern->at_root();
  for (const access::Step& step : place.steps) met = pattern->below(met, step);
  return pattern->reaches_below(met) && !pattern->names(met);
}

}  // namespace

bool may_be_incomplete(const content::TreeTouch& member, const Selection& selection) {
  const access::Place place = place_of_member(member);
  return !selects_all_of(place, selection.held) ||
         std::ranges::any_of(selection.read_paths,
                             [&](const std::string& path) { return reaches_into(place, path); });
}

}  // namespace syncline::sync
