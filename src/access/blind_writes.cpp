#include "access/blind_writes.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace syncline::access {
namespace {

using Absence = Mask::Absence;

using TypeName = std::pair<std::string_view, std::optional<crdt::ID>>;

TypeName name_of_type(const crdt::TypeView& type) {
  return {type.holder ? std::string_view() : type.root, type.holder};
}

crdt::IdRange range_of(const crdt::UnitView& unit) {
  return {unit.id.client, unit.id.clock, unit.length};
}

/// What the removal of some values would take along, although the copy lacks it.
class UnseenLoss {
 public:
  UnseenLoss(const crdt::Update& update, const crdt::Doc& doc, const Authors& authors, Mask& mask,
             const WriteVerdict& writes)
      : named_(update.deletes), doc_(doc), authors_(authors), mask_(mask), writes_(writes) {}

  /// Adds the units `part` of `unit`, and all below them.
  void add(const crdt::UnitView& unit, const crdt::IdRange& part) {
    visit(unit, part);
    while (!open_.empty() && !is_forbidden_) {
      const crdt::TypeView type{.holder = open_.back()};
      open_.pop_back();
      if (mask_.way_into(type).shown() == Shown::kAll) continue;
      crdt::each_value(doc_, type, [this](const auto& inner) { visit(inner, range_of(inner)); });
    }
  }

  /// `replaces`: the update puts another value there, which cannot have the absent parts.
  bool is_blind(bool replaces) const { return is_forbidden_ || (has_any_ && replaces); }

 private:
  void visit(const crdt::UnitView& unit, const crdt::IdRange& part) {
    const Absence why = mask_.absence(unit);
    const auto named = named_.intersection(part);
    // Denials asks the rules about the removal of each such unit.
    if (why != Absence::kPresent && (named.size() != 1 || named[0].length != part.length))
      return note(why);
    if (unit.kind == crdt::StructKind::kType) return open_.push_back(unit.id);
    mask_.each_stripped(unit, part, [&](const std::vector<Step>& steps, Absence stripped) {
      note(stripped);
      if (is_forbidden_ || !writes_.by_path) return;
      Place place = place_of(doc_, {unit.parent, std::nullopt});
      place.steps.insert(place.steps.end(), steps.begin(), steps.end());
      is_forbidden_ = !writes_.by_path->decide(place, Action::kRemove, authors_).allow;
    });
  }

  void note(Absence why) {
    has_any_ = true;
    is_forbidden_ = is_forbidden_ || why == Absence::kNotSelected;
  }

  const crdt::DeleteSet& named_;
  const crdt::Doc& doc_;
  const Authors& authors_;
  Mask& mask_;
  const WriteVerdict& writes_;
  /// The holders of the types that are still to be visited.
  std::vector<crdt::ID> open_;
  bool has_any_ = false;
  bool is_forbidden_ = false;
};

/// Whether `added` was written by a copy that had `last`, the key's last value.
bool follows_value(const NewStruct& added, const crdt::UnitView& last) {
  return added.begin > added.from->id.clock ||
         added.from->origin == crdt::ID{last.id.client, last.end() - 1};
}

Blindness blindness_of_entry(const Touch& touch, const Touches& touches, const crdt::Update& update,
                             const crdt::Doc& doc, Mask& mask, UnseenLoss& loss) {
  const auto last = crdt::value_at(doc, touch.node.type, touch.node.step->key);
  if (!last) return Blindness::kNone;
  const bool sets = !touch.structs.empty();
  if (last->deleted) {
    // A value that does not follow the tombstone may be ordered before it, and vanish.
    const bool may_vanish = sets && mask.is_collected(*last) &&
                            !follows_value(touches.structs[touch.structs.front()], *last);
    return may_vanish ? Blindness::kAbsentValue : Blindness::kNone;
  }
  if (mask.absence(*last) != Absence::kPresent && !update.deletes.contains(last->id))
    return Blindness::kAbsentValue;
  loss.add(*last, range_of(*last));
  return loss.is_blind(sets) ? Blindness::kAbsentParts : Blindness::kNone;
}

bool may_be_placeholder(const NewStruct& added) {
  if (added.from->kind == crdt::StructKind::kDeleted) return added.vanishes;
  if (added.from->kind != crdt::StructKind::kAny) return false;
  const crdt::Content content = added.from->content();
  return std::ranges::any_of(content.values, [](const Value& value) {
    return value.is_null() || value.is_object() || value.is_array();
  });
}

}  // namespace

ViewMark take_view_marks(crdt::Update& update) {
  std::vector<ViewMark> marks;
  for (const auto& [client, structs] : update.structs)
    if (!structs.empty() && is_view_mark(client, structs.back().id.clock + structs.back().length))
      marks.push_back(client);
  for (const auto& [client, ranges] : update.deletes.ranges())
    if (is_view_mark(client, ranges.back().end())) marks.push_back(client);
  ViewMark view = kWholeView;
  for (const ViewMark mark : marks) {
    view = joined_views(view, mark);
    update.structs.erase(mark);
    update.deletes.remove(mark, 0, kViewMarkUnits);
  }
  return view;
}

void drop_masked_deletions(crdt::Update& update, const crdt::Doc& doc, Mask& mask) {
  crdt::IdSet::ByClient kept;
  crdt::all_parts(doc, update.deletes, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit == nullptr || (!unit->deleted && mask.absence(*unit) == Absence::kPresent))
      kept[part.client].push_back({part.clock, part.length});
    return true;
  });
  update.deletes = crdt::IdSet::of(std::move(kept));
}

bool shows_unchanged(const crdt::IdRange& units, const crdt::Doc& doc, Mask& mask) {
  return crdt::all_parts(doc, units, [&](const crdt::UnitView* unit, const crdt::IdRange& part) {
    if (unit == nullptr || unit->deleted) return true;
    bool unchanged = mask.absence(*unit) == Absence::kPresent;
    mask.each_stripped(*unit, part, [&](const auto&, Absence) { unchanged = false; });
    return unchanged;
  });
}

bool may_hold_placeholders(const Touches& touches, Mask& mask) {
  return std::ranges::any_of(touches.structs, [&](const NewStruct& added) {
    if (!added.from->is_item()) return true;
    if (added.touch == kNoTouch || !may_be_placeholder(added)) return false;
    const Node& node = touches.touches[added.touch].node;
    if (mask.way_into(node.type).shown() == Shown::kAll) return false;
    return !node.step ||
           mask.way_to(node.type, {.key = node.step->key, .element = node.step->element}).shown() !=
               Shown::kAll;
  });
}

std::vector<Blindness> find_blind_writes(const crdt::Update& update, const Touches& touches,
                                         const crdt::Doc& doc, const Authors& authors, Mask& mask,
                                         const WriteVerdict& writes) {
  std::vector<Blindness> found(touches.touches.size());
  std::map<TypeName, std::size_t> insertions;
  for (std::size_t i = 0; i < found.size(); ++i)
    if (const Touch& touch = touches.touches[i]; !touch.entry && touch.needs.contains(Action::kAdd))
      insertions.emplace(name_of_type(touch.node.type), i);

  for (std::size_t i = 0; i < found.size(); ++i) {
    const Touch& touch = touches.touches[i];
    if (mask.way_into(touch.node.type).shown() == Shown::kAll) continue;
    UnseenLoss loss(update, doc, authors, mask, writes);
    if (touch.entry) {
      found[i] = blindness_of_entry(touch, touches, update, doc, mask, loss);
      continue;
    }
    const TypeName list = name_of_type(touch.node.type);
    for (const crdt::IdRange& range : touch.deletes)
      if (const auto unit = crdt::unit_at(doc, {range.client, range.clock});
          name_of_type(unit->parent) == list)
        loss.add(*unit, range);
    // Moving or replacing an element removes it and inserts a copy. Neither half may stay.
    const auto insertion = insertions.find(list);
    if (!loss.is_blind(insertion != insertions.end())) continue;
    found[i] = Blindness::kAbsentParts;
    if (insertion != insertions.end()) found[insertion->second] = Blindness::kAbsentParts;
  }
  return found;
}

}  // namespace syncline::access
