// Tracing: where each struct of an update would stand, in the order in which the engine would
// integrate them, and which nodes that touches.
#include <algorithm>
#include <ranges>
#include <set>
#include <utility>

#include "access/touches.hpp"
#include "base/check.hpp"
#include "crdt/inspect.hpp"
#include "crdt/schedule.hpp"

namespace syncline::access {
namespace {

using crdt::ID;
using crdt::in_text;
using crdt::StructKind;
using crdt::TypeKind;
using crdt::TypeView;
using crdt::UnitView;

/// Names a type: roots by their name, others by what holds them.
struct TypeKey {
  std::string root;
  std::optional<ID> holder;
  auto operator<=>(const TypeKey&) const = default;
};

TypeKey key_of(const TypeView& type) {
  return {type.holder ? std::string() : std::string(type.root), type.holder};
}

/// Where a struct stands.
struct Where {
  bool gc = true;  ///< nowhere
  TypeView type;
  /// The new struct that holds the type.
  std::size_t fresh_holder = kNoTouch;
  std::optional<std::string_view> key;
  /// In a root that the document does not have.
  bool new_root = false;
  /// Between the two units of a character, which that breaks.
  bool cuts = false;
};

class Tracer {
 public:
  Tracer(const crdt::Update& update, const crdt::Doc& doc, const Authors& authors)
      : update_(update), doc_(doc), authors_(authors) {}

  Touches run() {
    crdt::Schedule schedule(*this, update_.structs);
    schedule.run();
    for (std::size_t i = 0; i < out_.structs.size(); ++i) touch_struct(i);
    touch_deletes();
    for (const auto& [touch, entry] : entries_) settle(out_.touches[touch], entry);
    return std::move(out_);
  }

  // What a Schedule asks of a document.
  crdt::Clock state(crdt::ClientId client) const {
    const auto found = fresh_.find(client);
    return found == fresh_.end() || found->second.empty()
               ? crdt::clock_of(doc_, client)
               : out_.structs[found->second.back()].end();
  }
  void apply(const crdt::Struct& from, std::uint64_t offset) {
    if (offset >= from.length) return;
    NewStruct added;
    added.from = &from;
    added.begin = from.id.clock + offset;
    Where where = where_of(from, offset, added);
    where.cuts =
        !where.gc && ((from.origin && halves({from.origin->client, from.origin->clock + 1})) ||
                      (from.right_origin && halves(*from.right_origin)));
    added.gc = where.gc;
    added.vanishes = where.key.has_value() || where.new_root || where.cuts;
    if (where.new_root && in_text(where.type.kind, from.kind)) new_texts_.insert(where.type.root);
    if (!where.gc) added.holder = where.type.holder;
    fresh_[from.id.client].push_back(out_.structs.size());
    out_.structs.push_back(std::move(added));
    wheres_.push_back(where);
  }

 private:
  /// All that happens to one map key.
  struct Entry {
    TypeView type;
    std::string key;
    std::vector<std::size_t> structs;
    bool deletes_value = false;
  };

  // ---- places of structs

  std::optional<std::size_t> find_fresh(ID id) const {
    const auto found = fresh_.find(id.client);
    if (found == fresh_.end()) return std::nullopt;
    const auto after = std::ranges::upper_bound(
        found->second, id.clock, {}, [this](std::size_t i) { return out_.structs[i].begin; });
    if (after == found->second.begin()) return std::nullopt;
    return *std::prev(after);
  }

  Where where_of(ID unit) const {
    if (const auto fresh = find_fresh(unit)) return wheres_[*fresh];
    const auto known = crdt::unit_at(doc_, unit);
    if (!known || known->is_gc()) return {};
    return {.gc = false, .type = known->parent, .key = known->key};
  }

  /// As the engine resolves it: the neighbours decide, the left one first; then the stated parent.
  Where where_of(const crdt::Struct& from, std::uint64_t offset, NewStruct& added) const {
    if (!from.is_item()) return {};
    const auto neighbour = [&](ID unit) {
      added.needs.push_back(unit);
      return where_of(unit);
    };
    Where where;
    if (from.origin) where = neighbour(*from.origin);
    if (from.origin && where.gc) return {};
    if (from.right_origin) {
      const Where right = neighbour(*from.right_origin);
      if (right.gc) return {};
      if (!from.origin) where = right;
    }
    if (!from.origin && !from.right_origin) where = stated(from, added);
    // What is known of it decides where the rest goes, whatever the update says.
    if (offset > 0 && !where.gc) where = neighbour({from.id.client, from.id.clock + offset - 1});
    return where;
  }

  Where stated(const crdt::Struct& from, NewStruct& added) const {
    Where where;
    if (const auto root = from.root()) {
      where.type = crdt::root_at(doc_, *root);
      where.new_root = doc_.find_root(*root) == nullptr;
    } else if (const auto holder = from.holder) {
      added.needs.push_back(*holder);
      where.type.holder = *holder;
      if (const auto fresh = find_fresh(*holder)) {
        const NewStruct& held = out_.structs[*fresh];
        if (held.gc || held.from->kind != StructKind::kType) return {};
        where.type.kind = held.from->type;
        where.fresh_holder = *fresh;
      } else {
        const auto known = crdt::unit_at(doc_, *holder);
        if (!known || known->kind != StructKind::kType) return {};
        where.type.kind = known->type;
      }
    } else {
      return {};
    }
    where.gc = false;
    where.key = from.key();
    return where;
  }

  /// Whether a unit of the document is the second one of a character.
  bool halves(ID unit) {
    const auto known = crdt::unit_at(doc_, unit);
    if (!known || known->kind != StructKind::kString || known->id == unit) return false;
    const auto [found, added] = halves_.try_emplace(known->id);
    if (added) found->second = crdt::second_halves(doc_, unit);
    return std::ranges::binary_search(found->second, unit.clock);
  }

  // ---- touches

  void touch_struct(std::size_t index) {
    const Where& where = wheres_[index];
    if (where.gc) return;
    NewStruct& added = out_.structs[index];
    if (where.fresh_holder != kNoTouch) {
      added.touch = out_.structs[where.fresh_holder].touch;
    } else if (where.key.has_value()) {
      added.touch = entry_touch(where.type, *where.key);
      entries_.at(added.touch).structs.push_back(index);
    } else if (const bool deleted = added.from->kind == StructKind::kDeleted;
               !deleted || where.new_root || where.cuts) {
      // What came deleted shows nowhere, but for the root that would be made for it, and the
      // character that it breaks.
      const bool text = where.cuts || (deleted ? new_texts_.contains(where.type.root)
                                               : in_text(where.type.kind, added.from->kind));
      added.touch =
          text ? change_touch(where.type) : element_touch(where.type, Action::kAdd, std::nullopt);
    }
    if (added.touch != kNoTouch) out_.touches[added.touch].structs.push_back(index);
  }

  std::size_t new_touch(Node node, ActionSet needs) {
    Touch touch;
    touch.node = std::move(node);
    touch.needs = needs;
    out_.touches.push_back(std::move(touch));
    return out_.touches.size() - 1;
  }

  std::size_t entry_touch(const TypeView& type, std::string_view key) {
    const auto [found, added] =
        entry_touches_.try_emplace({key_of(type), std::string(key)}, kNoTouch);
    if (!added) return found->second;
    found->second = new_touch({type, Step{.key = std::string(key)}}, {});
    out_.touches.back().entry = true;
    entries_[found->second] = {.type = type, .key = std::string(key)};
    return found->second;
  }

  std::size_t change_touch(const TypeView& type) {
    const auto [found, added] = change_touches_.try_emplace(key_of(type), kNoTouch);
    if (added) found->second = new_touch({.type = type}, {Action::kChange});
    return found->second;
  }

  /// Elements have no names: those of one list that are added, or of one author removed, are one
  /// touch.
  std::size_t element_touch(const TypeView& type, Action action, std::optional<ID> item) {
    std::string author;
    if (item)
      if (const auto known = authors_.author_of(*item)) author = *known;
    const auto [found, added] =
        element_touches_.try_emplace({key_of(type), action, author}, kNoTouch);
    if (!added) return found->second;
    found->second = new_touch({type, Step{.key = "*", .element = true, .item = item}}, {action});
    return found->second;
  }

  // ---- deletions

  void touch_deletes() {
    crdt::all_parts(doc_, update_.deletes, [&](const UnitView* unit, const crdt::IdRange& part) {
      if (unit != nullptr && !unit->deleted) touch_delete(*unit, part);
      return true;
    });
  }

  void touch_delete(const UnitView& unit, crdt::IdRange range) {
    if (const auto top = removed_above(unit.parent)) {
      const auto removed = crdt::unit_at(doc_, *top);
      out_.touches[removal_touch(*removed, *top)].deletes.push_back(range);
      return;
    }
    if (unit.key.has_value() || in_text(unit.parent.kind, unit.kind)) {
      Touch& touch = out_.touches[removal_touch(unit, {range.client, range.clock})];
      touch.deletes.push_back(range);
      if (!unit.key && unit.kind == StructKind::kType) touch.holders.push_back(unit.id);
      return;
    }
    const crdt::Clock end = range.clock + range.length;
    for (crdt::Clock clock = range.clock; clock < end;) {
      const ID first{range.client, clock};
      const crdt::Clock upto = authors_.same_author_until(first, end);
      Touch& touch = out_.touches[removal_touch(unit, first)];
      touch.deletes.push_back({range.client, clock, upto - clock});
      if (unit.kind == StructKind::kType) touch.holders.push_back(first);
      clock = upto;
    }
  }

  std::size_t removal_touch(const UnitView& unit, ID first) {
    if (unit.key.has_value()) {
      const std::size_t touch = entry_touch(unit.parent, *unit.key);
      entries_.at(touch).deletes_value = true;
      return touch;
    }
    if (in_text(unit.parent.kind, unit.kind)) return change_touch(unit.parent);
    return element_touch(unit.parent, Action::kRemove, first);
  }

  /// The topmost item above a type, the one that holds it included, which the update removes.
  std::optional<ID> removed_above(const TypeView& type) {
    std::vector<std::pair<ID, bool>> below;  // holders, and whether the update removes them
    std::optional<ID> top;
    for (TypeView at = type; at.holder;) {
      if (const auto known = removed_above_.find(*at.holder); known != removed_above_.end()) {
        top = known->second;
        break;
      }
      const auto held = crdt::unit_at(doc_, *at.holder);
      below.emplace_back(*at.holder, !held->deleted && update_.deletes.contains(*at.holder));
      at = held->parent;
    }
    for (const auto& [holder, removed] : below | std::views::reverse) {
      if (!top && removed) top = holder;
      removed_above_.emplace(holder, top);
    }
    return top;
  }

  // ---- map entries

  /// What the update does to a key, judged by what may become of it: of a key's values the last one
  /// counts, and a new value stands after its origin. So what is deleted is only replaced, and not
  /// removed, where something that lives was made after the last unit of it.
  void settle(Touch& touch, const Entry& entry) {
    const auto value = crdt::value_at(doc_, entry.type, entry.key);
    const bool lived = value && !value->is_gc() && !value->deleted;
    if (lived) {
      touch.node.step->item = ID{value->id.client, value->end() - 1};
      if (value->kind == StructKind::kType) touch.holders.push_back(value->id);
    }
    std::set<std::size_t> replaced;
    bool value_replaced = false;
    bool lives = false;
    for (const std::size_t index : entry.structs) {
      if (is_deleted(out_.structs[index])) continue;
      lives = true;
      for (auto origin = origin_of(index); origin;) {
        if (value && *origin == ID{value->id.client, value->end() - 1}) value_replaced = true;
        const auto fresh = find_fresh(*origin);
        if (!fresh || origin->clock + 1 != out_.structs[*fresh].end() ||
            !replaced.insert(*fresh).second)
          break;
        origin = origin_of(*fresh);
      }
    }
    // What comes deleted is an add as well: it would end what others put there at the same time.
    if (!lived) return touch.needs.add(Action::kAdd);
    if (lives) touch.needs.add(Action::kChange);
    const bool removes = (entry.deletes_value && !value_replaced) ||
                         std::ranges::any_of(entry.structs, [&](std::size_t index) {
                           return is_deleted(out_.structs[index]) && !replaced.contains(index);
                         });
    if (removes) touch.needs.add(Action::kRemove);
  }

  bool is_deleted(const NewStruct& added) const {
    return added.from->kind == StructKind::kDeleted ||
           update_.deletes.contains({added.from->id.client, added.end() - 1});
  }

  std::optional<ID> origin_of(std::size_t index) const {
    const NewStruct& added = out_.structs[index];
    if (added.begin > added.from->id.clock) return ID{added.from->id.client, added.begin - 1};
    return added.from->origin;
  }

  const crdt::Update& update_;
  const crdt::Doc& doc_;
  const Authors& authors_;
  Touches out_;
  /// Of out_.structs, by index.
  std::vector<Where> wheres_;
  /// Indexes by client, ascending by clock.
  std::map<crdt::ClientId, std::vector<std::size_t>> fresh_;

  std::map<std::pair<TypeKey, std::string>, std::size_t> entry_touches_;
  std::map<std::size_t, Entry> entries_;
  std::map<TypeKey, std::size_t> change_touches_;
  /// New roots that hold text.
  std::set<std::string_view> new_texts_;
  std::map<std::tuple<TypeKey, Action, std::string>, std::size_t> element_touches_;
  std::map<ID, std::optional<ID>> removed_above_;
  /// Of structs of the document, by their first unit.
  std::map<ID, std::vector<crdt::Clock>> halves_;
};

}  // namespace

Touches trace(const crdt::Update& update, const crdt::Doc& doc, const Authors& authors) {
  return Tracer(update, doc, authors).run();
}

Place place_of(const crdt::Doc& doc, const Node& node) {
  Place place;
  TypeView type = node.type;
  while (type.holder) {
    const auto held = crdt::unit_at(doc, *type.holder);
    SYNCLINE_CHECK(held && !held->is_gc(), "a type of the document stands somewhere");
    place.steps.push_back({.key = std::string(held->key.value_or("*")),
                           .element = !held->key.has_value(),
                           .item = type.holder});
    type = held->parent;
  }
  std::ranges::reverse(place.steps);
  place.root = type.root;
  if (node.step) place.steps.push_back(*node.step);
  return place;
}

bool has_all_structs(const crdt::Doc& copies, const Touches& touches) {
  return std::ranges::all_of(touches.structs, [&](const NewStruct& added) {
    if (added.gc || !added.holder || crdt::live_type_at(copies, *added.holder) == nullptr)
      return true;
    const std::optional<UnitView> unit = crdt::unit_at(copies, added.from->id);
    return unit && !unit->is_gc() && unit->parent.holder == added.holder;
  });
}

}  // namespace syncline::access
