#include "access/swaps.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "access/new_values.hpp"
#include "crdt/excerpt.hpp"

namespace syncline::access {
namespace {

/// A member of a map that the update edits or replaces.
struct EditedRecord {
  crdt::TypeView map;
  std::string key;
  std::vector<std::size_t> touches = {};
  /// Fingerprints of what its writer sees.
  std::string before = {};
  std::string after = {};
};

/// Returns the records whose contents go round: each gets the old content of one, and passes on its
/// own.
std::vector<const EditedRecord*> rotating(const std::vector<const EditedRecord*>& records) {
  struct Content {
    std::set<const EditedRecord*> had;
    std::set<const EditedRecord*> get;
  };
  std::map<std::string_view, Content> contents;
  for (const EditedRecord* const record : records) {
    contents[record->before].had.insert(record);
    contents[record->after].get.insert(record);
  }
  for (std::vector<const EditedRecord*> open = records; !open.empty();) {
    const EditedRecord* const record = open.back();
    open.pop_back();
    Content& before = contents[record->before];
    Content& after = contents[record->after];
    if ((!before.get.empty() && !after.had.empty()) || before.had.erase(record) == 0) continue;
    after.get.erase(record);
    if (before.had.empty()) open.insert(open.end(), before.get.begin(), before.get.end());
    if (after.get.empty()) open.insert(open.end(), after.had.begin(), after.had.end());
  }
  std::vector<const EditedRecord*> left = records;
  std::erase_if(left, [&](const auto* one) { return !contents[one->before].had.contains(one); });
  return left;
}

class SwapSearch {
 public:
  SwapSearch(const PartialWrite& write, const Touches& touches)
      : write_(write), doc_(write.doc), touches_(touches) {}

  std::vector<std::size_t> run() && {
    for (std::size_t i = 0; i < touches_.touches.size(); ++i) note_records_of(i);
    if (!keep_siblings()) return {};
    // Few updates get past this, so few pay for a copy of their records.
    drop_records_with_fresh_values();
    if (!keep_siblings()) return {};
    read_visible_contents();

    std::map<MapName, std::vector<const EditedRecord*>> by_map;
    for (const auto& [item, record] : records_)
      if (record.before != record.after && !record.before.empty() && !record.after.empty())
        by_map[map_of(record)].push_back(&record);
    const auto has_hidden_parts = [this](const EditedRecord* one) {
      return content_of(*one, doc_) != one->before;
    };
    std::vector<std::size_t> found;
    for (const auto& [map, records] : by_map)
      if (const auto swapped = rotating(records); std::ranges::any_of(swapped, has_hidden_parts))
        for (const EditedRecord* const record : swapped)
          found.insert(found.end(), record->touches.begin(), record->touches.end());
    return found;
  }

 private:
  using MapName = std::pair<std::string_view, std::optional<crdt::ID>>;

  static MapName map_of(const EditedRecord& record) {
    return {record.map.holder ? std::string_view() : record.map.root, record.map.holder};
  }

  /// Empty if `doc` has no such record.
  static std::string content_of(const EditedRecord& record, const crdt::Doc& doc) {
    const Stored map = record.map.holder ? Stored::at(doc, *record.map.holder)
                                         : Stored::root(doc, record.map.root);
    const Stored value = map.member(record.key);
    return value.kind() == Stored::Kind::kObject ? value.fingerprint() : std::string();
  }

  std::optional<crdt::ID> holder_above(crdt::ID item) const {
    return crdt::unit_at(doc_, item)->parent.holder;
  }

  void note_records_of(std::size_t index) {
    const Touch& touch = touches_.touches[index];
    const bool replaces = touch.entry && touch.needs.contains(Action::kChange);
    for (auto item = replaces ? touch.node.step->item : touch.node.type.holder; item;) {
      const crdt::UnitView unit = *crdt::unit_at(doc_, *item);
      if (unit.deleted) return;
      if (unit.key && write_.mask.way_into(unit.parent).by_rules() != Shown::kAll &&
          Stored::at(doc_, *item).kind() == Stored::Kind::kObject)
        records_.try_emplace(*item, EditedRecord{unit.parent, std::string(*unit.key)})
            .first->second.touches.push_back(index);
      item = unit.parent.holder;
    }
  }

  /// Drops the records that are the only ones of their map. Returns whether any are left.
  bool keep_siblings() {
    std::map<MapName, std::size_t> counts;
    for (const auto& [item, record] : records_) ++counts[map_of(record)];
    std::erase_if(records_, [&](const auto& one) { return counts[map_of(one.second)] < 2; });
    return !records_.empty();
  }

  /// What an update overwrites or removes in maps and texts.
  struct Overwritten {
    std::set<std::string> keys;
    /// Fingerprints.
    std::set<std::string> scalars;

    void add(const Stored& value) {
      if (const std::optional<Value> scalar = value.scalar())
        scalars.insert(Stored(*scalar).fingerprint());
      for (const auto& [key, member] : value.members()) {
        keys.insert(key);
        add(member);
      }
    }
  };

  /// A swap writes only keys and scalars that it overwrites elsewhere. Two lists may be edited into
  /// each other in different ways, so what is inside one says nothing about the records above it.
  void drop_records_with_fresh_values() {
    Overwritten overwritten;
    for (const Touch& touch : touches_.touches) {
      const auto item = touch.node.step ? touch.node.step->item : touch.node.type.holder;
      if (!item || (touch.node.step && !touch.entry)) continue;
      if (touch.entry) overwritten.keys.insert(touch.node.step->key);
      overwritten.add(Stored::at(doc_, *item));
    }
    NewValues new_values(write_.update, touches_);
    for (const Touch& touch : touches_.touches) {
      const auto is_fresh = [&](const NewValues::Placed& one) {
        return !overwritten.keys.contains(touch.node.step->key) ||
               (one.value.kind() == Stored::Kind::kScalar &&
                !overwritten.scalars.contains(one.value.fingerprint()));
      };
      if (!touch.entry || std::ranges::none_of(new_values.of(touch), is_fresh)) continue;
      for (auto item = touch.node.type.holder; item && crdt::unit_at(doc_, *item)->key;
           item = holder_above(*item))
        records_.erase(*item);
    }
  }

  /// Applies the update to a copy that has only the visible parts of the records.
  void read_visible_contents() {
    crdt::Excerpt excerpt(doc_);
    std::set<crdt::ID> holders;
    for (const auto& [item, record] : records_) {
      std::vector<crdt::ID> way{item};
      std::optional<crdt::ID> above = record.map.holder;
      for (; above && !records_.contains(*above); above = holder_above(*above))
        way.push_back(*above);
      if (above) continue;
      holders.insert(way.begin(), way.end());
      if (crdt::live_type_at(doc_, item) != nullptr) excerpt.add_content(item);
    }
    for (const crdt::ID holder : holders) excerpt.add_alone(holder);
    crdt::Doc copy({.cleanup = false});
    copy.load_own_state(
        write_.mask.apply(excerpt.encode(doc_.state_vector()), Mask::Marked::kNo).update);
    for (auto& [item, record] : records_) record.before = content_of(record, copy);
    copy.apply(write_.update);
    for (auto& [item, record] : records_) record.after = content_of(record, copy);
  }

  const PartialWrite& write_;
  const crdt::Doc& doc_;
  const Touches& touches_;
  /// By the item that holds each.
  std::map<crdt::ID, EditedRecord> records_;
};

}  // namespace

std::vector<std::size_t> find_blind_swaps(const PartialWrite& write, const Touches& touches) {
  if (touches.touches.size() < 2 || touches.structs.empty()) return {};
  return SwapSearch(write, touches).run();
}

}  // namespace syncline::access
