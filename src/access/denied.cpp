// Asking the rules about a touch: the node itself, and all that goes along with it when it is
// removed or something else is put there. Else whoever may write a node could do to what stands in
// it whatever the rules forbid.
#include <ranges>

#include "access/touches.hpp"
#include "access/tuning.hpp"
#include "base/check.hpp"

namespace syncline::access {
namespace {

using crdt::ID;
using crdt::TypeView;
using crdt::UnitView;
using Way = PathVerdict::Way;

/// The steps down to a type from the nearest one above for which `known` says so, or else from its
/// root, the last first. `type` becomes that one.
template <typename Known>
std::vector<Step> steps_up(const crdt::Doc& doc, TypeView& type, const Known& known) {
  std::vector<Step> steps;
  while (type.holder && !known(*type.holder)) {
    const auto held = crdt::unit_at(doc, *type.holder);
    SYNCLINE_CHECK(held && !held->is_gc(), "a type of the document stands somewhere");
    steps.push_back({.key = std::string(held->key.value_or("*")),
                     .element = !held->key.has_value(),
                     .item = type.holder});
    type = held->parent;
  }
  return steps;
}

/// Calls `each` with the nodes that a struct stands for. Elements have no names: those of one
/// author are one question.
template <typename Each>
void each_node(const UnitView& value, const Authors& authors, const Each& each) {
  if (value.key.has_value())
    return each({value.parent, Step{.key = std::string(*value.key),
                                    .item = ID{value.id.client, value.end() - 1}}});
  for (crdt::Clock clock = value.id.clock; clock < value.end();) {
    const ID first{value.id.client, clock};
    each({value.parent, Step{.key = "*", .element = true, .item = first}});
    clock = authors.same_author_until(first, value.end());
  }
}

}  // namespace

Place place_of(const crdt::Doc& doc, const Node& node) {
  TypeView type = node.type;
  Place place;
  place.steps = steps_up(doc, type, [](ID) { return false; });
  std::ranges::reverse(place.steps);
  place.root = type.root;
  if (node.step) place.steps.push_back(*node.step);
  return place;
}

void each_below(const PathVerdict& verdict, const Way& way, ID holder, const crdt::Doc& doc,
                const Authors& authors, FunctionRef<Walk(const Node&, const Way&, bool)> visit) {
  // Those that hold types, and how far down they are; what is in one is met before its neighbours.
  std::vector<std::pair<Node, std::size_t>> open;
  std::vector<Way> ways{way};  // to the node that is visited, and to all above it
  bool stopped = false;
  const auto meet = [&](const Node& node, std::size_t depth, bool holds_type) {
    if (ways.size() == depth) ways.emplace_back();
    ways[depth] = ways[depth - 1];
    verdict.go(ways[depth], *node.step);
    const Walk next = visit(node, ways[depth], holds_type);
    stopped = next == Walk::kStop;
    return next == Walk::kBelow && ways[depth].looks_below();
  };
  const auto enter = [&](ID of, std::size_t depth) {
    crdt::each_value(doc, {.holder = of}, [&](const UnitView& value) {
      if (!value.key && value.kind != crdt::StructKind::kType &&
          crdt::in_text(value.parent.kind, value.kind))
        return;
      each_node(value, authors, [&](Node node) {
        if (stopped) return;
        if (value.kind == crdt::StructKind::kType) {
          open.emplace_back(std::move(node), depth);
        } else {
          meet(node, depth, false);
        }
      });
    });
  };
  if (way.looks_below()) enter(holder, 1);
  while (!stopped && !open.empty()) {
    const auto [node, depth] = std::move(open.back());
    open.pop_back();
    if (meet(node, depth, true)) enter(*node.step->item, depth + 1);
  }
}

Way Denials::way_into(const TypeView& type) {
  if (ways_size_ > kWaysKept) {
    ways_.clear();
    ways_size_ = 0;
  }
  TypeView from = type;
  const std::vector<Step> steps =
      steps_up(doc_, from, [this](ID holder) { return ways_.contains(holder); });
  Way way = from.holder ? ways_.at(*from.holder) : verdict_.way_into(from.root);
  for (const Step& step : steps | std::views::reverse) {
    verdict_.go(way, step);
    ways_.emplace(*step.item, way);
    ways_size_ += 1 + way.size();
  }
  return way;
}

std::optional<Denial> Denials::of(const Touch& touch) {
  Way way = way_into(touch.node.type);
  if (touch.node.step) verdict_.go(way, *touch.node.step);
  for (const Action action : {Action::kAdd, Action::kChange, Action::kRemove}) {
    if (!touch.needs.contains(action)) continue;
    const auto ruling = verdict_.decide(way, action, authors_);
    if (!ruling.allow) return Denial{touch.node, action, ruling};
    if (action == Action::kAdd) continue;
    if (action == Action::kRemove) way.remove();
    for (const ID holder : touch.holders) {
      if (reordered_.contains(holder)) continue;
      Way into = way;
      if (!touch.node.step) verdict_.go(into, {.key = "*", .element = true, .item = holder});
      if (const auto denial = below(into, holder)) return *denial;
    }
  }
  return std::nullopt;
}

std::shared_ptr<const Denial> Denials::below(const Way& way, ID holder) {
  if (!way.looks_below()) return nullptr;
  std::vector<std::pair<ID, std::size_t>> above{{holder, way.removed()}};
  const auto [known, added] = below_.try_emplace(above.front());
  if (!added) return known->second;
  std::shared_ptr<const Denial> denial;
  each_below(verdict_, way, holder, doc_, authors_,
             [&](const Node& node, const Way& here, bool holds_type) {
               above.resize(here.depth() - way.depth());
               const auto ruling = verdict_.decide(here, Action::kRemove, authors_);
               if (!ruling.allow && !node.is_embed()) {
                 denial = std::make_shared<const Denial>(node, Action::kRemove, ruling);
                 return Walk::kStop;
               }
               if (!holds_type || !here.looks_below()) return Walk::kPast;
               above.emplace_back(*node.step->item, here.removed());
               const auto [met, first] = below_.try_emplace(above.back());
               if (first) return Walk::kBelow;
               denial = met->second;
               return denial ? Walk::kStop : Walk::kPast;
             });
  // All that was met before it is done with, except what it stands in.
  if (denial)
    for (const auto& one : above) below_[one] = denial;
  return denial;
}

}  // namespace syncline::access
