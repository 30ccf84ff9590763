#include "access/blind_writes.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "access/moves.hpp"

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

/// Whether the sender's copy has all that is in `type`.
bool has_all_of(const PartialWrite& write, const crdt::TypeView& type) {
  return write.earlier_view == kWholeView && write.mask.way_into(type).shown() == Shown::kAll;
}

/// Why the sender's copy lacked a unit that the update does not name; kPresent if it need not have.
Absence absence_of_unnamed(const PartialWrite& write, const crdt::UnitView& unit) {
  const Absence now = write.mask.absence(unit);
  if (now != Absence::kPresent || write.earlier_view == kWholeView) return now;
  return has_selection(write.earlier_view) ? Absence::kNotSelected : Absence::kHidden;
}

/// What the removal of some values would take along, although the copy lacks it.
class UnseenLoss {
 public:
  explicit UnseenLoss(const PartialWrite& write) : write_(write) {}

  /// Adds the units `part` of `unit`, and all below them.
  void add(const crdt::UnitView& unit, const crdt::IdRange& part) {
    const std::size_t first = records_.size();
    visit(unit, part, nullptr);
    while (!open_.empty()) {
      const crdt::TypeView type{.holder = open_.back()};
      open_.pop_back();
      if (has_all_of(write_, type)) continue;
      RecordOutline record;
      crdt::each_value(write_.doc, type,
                       [&](const auto& inner) { visit(inner, range_of(inner), &record); });
      records_.push_back(std::move(record));
    }
    are_named_ = are_named_ && records_.size() > first && records_[first].name;
  }

  bool has_any() const { return has_any_; }
  /// Whether even a plain removal must not take it along.
  bool is_forbidden() const { return is_forbidden_; }
  /// Whether each removed value is a record with a member such as "id".
  bool are_named() const { return are_named_; }
  /// The visible members of the maps in the removed values.
  const std::vector<RecordOutline>& records() const { return records_; }

 private:
  void visit(const crdt::UnitView& unit, const crdt::IdRange& part, RecordOutline* parent) {
    const auto named = write_.update.deletes.intersection(part);
    // Denials asks the rules about the removal of each such unit.
    if (named.size() != 1 || named[0].length != part.length)
      if (const Absence why = absence_of_unnamed(write_, unit); why != Absence::kPresent)
        return note(why, false);
    if (write_.mask.absence(unit) != Absence::kPresent) return;
    const std::vector<Value> values = write_.mask.visible_values(unit, part);
    for (const Value& value : values) outline_plain(value, records_);
    if (parent != nullptr && unit.key)
      parent->add(*unit.key, values.empty() ? nullptr : &values.back());
    if (unit.kind == crdt::StructKind::kType) {
      if (write_.mask.way_into({.holder = unit.id}).shown() == Shown::kNone)
        note(Absence::kHidden, true);
      return open_.push_back(unit.id);
    }
    write_.mask.each_stripped(unit, part, [&](const std::vector<Step>& steps, Absence why) {
      note(why, steps.back().element);
      if (is_forbidden_ || !write_.writes.by_path) return;
      Place place = place_of(write_.doc, {unit.parent, std::nullopt});
      place.steps.insert(place.steps.end(), steps.begin(), steps.end());
      is_forbidden_ = !write_.writes.by_path->decide(place, Action::kRemove, write_.authors).allow;
    });
  }

  /// Hidden list elements all look alike, so a client cannot mean a certain one.
  void note(Absence why, bool is_element) {
    has_any_ = true;
    is_forbidden_ = is_forbidden_ || is_element || why == Absence::kNotSelected;
  }

  const PartialWrite& write_;
  /// The holders of the types that are still to be visited.
  std::vector<crdt::ID> open_;
  std::vector<RecordOutline> records_;
  bool has_any_ = false;
  bool is_forbidden_ = false;
  bool are_named_ = true;
};

/// Whether `added` was written by a copy that had `last`, the key's last value.
bool follows_value(const NewStruct& added, const crdt::UnitView& last) {
  return added.begin > added.from->id.clock ||
         added.from->origin == crdt::ID{last.id.client, last.end() - 1};
}

/// Whether the writer of `added` has missed another creator's value, and its copy may therefore
/// order the values of the key unlike the room. It does not if all missed values are collected and
/// deleted, since `added` can then follow them.
bool may_be_misordered(const NewStruct& added, const crdt::UnitView& last, Mask& mask) {
  if (follows_value(added, last)) return false;
  const Mask::EarlierValues missed =
      mask.earlier_values({last.id.client, last.end() - 1}, added.from->origin);
  return missed.has_collected && (missed.has_present || !last.deleted);
}

/// Whether `added`, or else a removal, would displace a value that the copy lacks.
bool displaces_absent(const PartialWrite& write, const NewStruct* added,
                      const crdt::UnitView& last) {
  // A value that does not follow the tombstone may be ordered before it, and vanish.
  if (last.deleted)
    return added != nullptr && write.mask.is_collected(last) && !follows_value(*added, last);
  return !write.update.deletes.contains(last.id) &&
         absence_of_unnamed(write, last) != Absence::kPresent;
}

/// Finds the blind writes of one update.
class Search {
 public:
  Search(const PartialWrite& write, const Touches& touches)
      : write_(write), touches_(touches), found_(touches.touches.size()) {
    for (std::size_t i = 0; i < found_.size(); ++i)
      if (const Touch& one = touches.touches[i]; !one.entry && one.needs.contains(Action::kAdd))
        insertions_.emplace(name_of_type(one.node.type), i);
    if (write.marks == nullptr) return;
    for (const crdt::Move& move : write.marks->moves)
      sources_.add(move.from.client, move.from.clock, 1);
    for (const NewStruct& added : touches.structs)
      if (const crdt::Struct& item = *added.from;
          item.origin && write.marks->units.contains(item.id))
        replaced_.add(item.origin->client, item.origin->clock, 1);
  }

  std::vector<Blindness> run() && {
    for (std::size_t i = 0; i < found_.size(); ++i)
      if (const Touch& touch = touches_.touches[i]; !has_all_of(write_, touch.node.type))
        touch.entry ? check_entry(i) : check_elements(i);
    for (std::size_t i = 0; i < found_.size() && !sources_.empty(); ++i) check_sources(i);
    return std::move(found_);
  }

 private:
  /// The copy of a moved element lacks what its mover lacked.
  void check_sources(std::size_t index) {
    UnseenLoss loss(write_);
    for (const crdt::IdRange& range : touches_.touches[index].deletes)
      for (const crdt::IdSet::Range& source : sources_.intersection(range))
        loss.add(*crdt::unit_at(write_.doc, {range.client, source.clock}),
                 {range.client, source.clock, source.length});
    if (loss.has_any()) found_[index] = Blindness::kAbsentParts;
  }

  void check_entry(std::size_t index) {
    const Touch& touch = touches_.touches[index];
    const auto last = crdt::value_at(write_.doc, touch.node.type, touch.node.step->key);
    if (!last) return;
    const NewStruct* const added =
        touch.structs.empty() ? nullptr : &touches_.structs[touch.structs.front()];
    if (added != nullptr && may_be_misordered(*added, *last, write_.mask)) {
      found_[index] = Blindness::kAbsentValue;
      return;
    }
    // The sender saw the value that it overwrote, so a later one is merely concurrent.
    const crdt::DeleteSet& named = write_.update.deletes;
    if (added != nullptr && added->from->origin && named.contains(*added->from->origin) &&
        !named.contains(last->id))
      return;
    if (displaces_absent(write_, added, *last)) {
      found_[index] = Blindness::kAbsentValue;
    } else if (!last->deleted) {
      UnseenLoss loss(write_);
      loss.add(*last, range_of(*last));
      check_removal(index, loss, added != nullptr ? std::optional(index) : std::nullopt, true);
    }
  }

  void check_elements(std::size_t index) {
    const Touch& touch = touches_.touches[index];
    const TypeName list = name_of_type(touch.node.type);
    UnseenLoss loss(write_);
    bool may_hide_copy = write_.marks == nullptr || !write_.marks->lists_all_moves;
    for (const crdt::IdRange& range : touch.deletes) {
      const auto unit = crdt::unit_at(write_.doc, {range.client, range.clock});
      if (name_of_type(unit->parent) != list) continue;
      loss.add(*unit, range);
      may_hide_copy = may_hide_copy || replaced_.intersects(range);
    }
    // Any new element may stand for a record that has no name.
    const auto insertion = loss.are_named() ? insertions_.end() : insertions_.find(list);
    check_removal(index, loss,
                  insertion != insertions_.end() ? std::optional(insertion->second) : std::nullopt,
                  may_hide_copy);
  }

  /// A move or a replacement removes a value and adds a copy. Neither half may stay.
  /// `may_hide_copy`: the update may have a copy that its sender has not declared as a move.
  void check_removal(std::size_t index, const UnseenLoss& loss,
                     std::optional<std::size_t> replacement, bool may_hide_copy) {
    if (!loss.has_any()) return;
    if (may_hide_copy && !new_records_) new_records_.emplace(touches_, write_.doc);
    std::vector<std::size_t> halves{index};
    if (replacement) halves.push_back(*replacement);
    bool is_blind = replacement || loss.is_forbidden();
    for (const RecordOutline& record : loss.records())
      is_blind = (may_hide_copy && new_records_->has_copy(record, halves)) || is_blind;
    if (!is_blind) return;
    for (const std::size_t half : halves) found_[half] = Blindness::kAbsentParts;
  }

  const PartialWrite& write_;
  const Touches& touches_;
  std::vector<Blindness> found_;
  /// The first touch that inserts into each list.
  std::map<TypeName, std::size_t> insertions_;
  /// The elements that the update declares as moved, and as replaced.
  crdt::IdSet sources_;
  crdt::IdSet replaced_;
  std::optional<NewRecords> new_records_;
};

bool may_be_placeholder(const NewStruct& added) {
  if (added.from->kind == crdt::StructKind::kDeleted) return added.vanishes;
  if (added.from->kind != crdt::StructKind::kAny) return false;
  const crdt::Content content = added.from->content();
  return std::ranges::any_of(content.values, [](const Value& value) {
    return value.is_null() || value.is_object() || value.is_array();
  });
}

}  // namespace

ViewMark take_view_marks(crdt::IdSet& units) {
  std::vector<ViewMark> marks;
  for (const auto& [client, ranges] : units.ranges())
    if (is_view_mark(client, ranges.back().end())) marks.push_back(client);
  ViewMark view = kWholeView;
  for (const ViewMark mark : marks) {
    view = joined_views(view, mark);
    units.remove(mark, 0, kViewMarkUnits);
  }
  return view;
}

ViewMark take_view_marks(crdt::Update& update) {
  ViewMark view = take_view_marks(update.deletes);
  std::vector<ViewMark> marks;
  for (const auto& [client, structs] : update.structs)
    if (!structs.empty() && is_view_mark(client, structs.back().id.clock + structs.back().length))
      marks.push_back(client);
  for (const ViewMark mark : marks) {
    view = joined_views(view, mark);
    update.structs.erase(mark);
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

void follow_hidden_tombstones(crdt::Update& update, const crdt::Doc& doc, const Authors& authors,
                              Mask& mask) {
  const Touches touches = trace(update, doc, authors);
  for (const Touch& touch : touches.touches) {
    if (!touch.entry || touch.structs.empty()) continue;
    const NewStruct& added = touches.structs[touch.structs.front()];
    const auto last = crdt::value_at(doc, touch.node.type, touch.node.step->key);
    if (!last || !last->deleted || follows_value(added, *last) || !mask.is_collected(*last) ||
        mask.absence(*last) != Absence::kHidden || may_be_misordered(added, *last, mask))
      continue;
    std::vector<crdt::Struct>& structs = update.structs.at(added.from->id.client);
    crdt::Struct& item = structs[static_cast<std::size_t>(added.from - structs.data())];
    item.origin = crdt::ID{last->id.client, last->end() - 1};
    item.right_origin.reset();
    item.holder.reset();
    item.set_root(std::nullopt);
    item.set_key(std::nullopt);
  }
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

std::vector<Blindness> find_blind_writes(const PartialWrite& write, const Touches& touches) {
  return Search(write, touches).run();
}

}  // namespace syncline::access
