#include "content/value_merge.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "content/baseline.hpp"
#include "content/errors.hpp"
#include "content/grid_match.hpp"
#include "content/node_merge.hpp"
#include "content/source.hpp"

namespace syncline::content {
namespace {

constexpr std::size_t kGone = static_cast<std::size_t>(-1);

/// A BigInt of `a` may be rounded in `b`.
bool is_same(const Value* a, const Value* b) {
  return a != nullptr && b != nullptr ? values_alike(*a, *b, Likeness::kJson) : a == b;
}

/// Returns null for a member that JSON does not show.
const Value* shown(const Seen& member) {
  return member.json != nullptr && !member.json->is_undefined() ? member.json : nullptr;
}

ContentNode text_node(const Value& text) {
  ContentNode node{.type = TypeKind::kText};
  node.append({.kind = ContentNode::Kind::kCharacters, .text = text.string()});
  return node;
}

/// An edited version of a list.
struct ListVersion {
  ListVersion(const Value::Array& base, const Value& list)
      : items(list.items()),
        pairings(match_grid(listed(base), listed(items), {}, SimilarPoints::kEdited).pairings),
        indexes(base.size(), kGone) {
    for (std::size_t i = 0; i < items.size(); ++i)
      if (!is_new(i)) indexes[pairings[i].from] = i;
  }

  bool is_new(std::size_t index) const { return pairings[index].kind == Pairing::Kind::kNew; }
  /// These two take an index of the base.
  const Value* find(std::size_t from) const {
    return indexes[from] != kGone ? &items[indexes[from]] : nullptr;
  }
  bool has_moved(std::size_t from) const {
    return indexes[from] != kGone && pairings[indexes[from]].kind == Pairing::Kind::kMoved;
  }

  /// Whether another element has taken its place.
  bool has_replaced(std::size_t from) const {
    return indexes[from] != kGone && pairings[indexes[from]].kind == Pairing::Kind::kReplaces;
  }

  const Value::Array& items;
  const std::vector<Pairing> pairings;
  /// Where each element of the base is now, or kGone.
  std::vector<std::size_t> indexes;
};

class JsonMerge {
 public:
  explicit JsonMerge(const std::string& pointer) : pointer_(pointer) {}

  using Merged = Result<std::optional<Value>>;

  /// Null stands for no value. `stored` is the shared type that `theirs` was read from, if any.
  Merged merge(const Value* base, const Value* ours, const Value* theirs, SharedType* stored) {
    const auto copy = [](const Value* value) {
      return value != nullptr ? std::optional(*value) : std::nullopt;
    };
    if (is_same(base, ours) || is_same(theirs, ours)) return copy(theirs);
    if (is_same(theirs, base)) return copy(ours);
    if (base == nullptr || ours == nullptr || theirs == nullptr || base->kind() != ours->kind() ||
        base->kind() != theirs->kind())
      return conflict();
    if (base->is_array()) return merge_lists(base->items(), *ours, *theirs, stored);
    if (base->is_object() && !has_other_key(*base, *ours) && !has_other_key(*base, *theirs))
      return merge_members(*base, *ours, *theirs, stored);
    if (!base->is_string() || stored == nullptr || stored->kind() != TypeKind::kText)
      return conflict();
    const std::optional<ContentNode> text =
        merge_children(text_node(*base), text_node(*ours), text_node(*theirs), Likeness::kJson);
    if (!text) return conflict();
    return std::optional(json_of(*text));
  }

 private:
  Error conflict() const {
    const std::string place = pointer_ + to_pointer(path_);
    return base_conflict(place.empty() ? "the object" : place);
  }

  Merged merge_members(const Value& base, const Value& ours, const Value& theirs,
                       SharedType* stored) {
    const SeenMembers read({true, &base});
    const SeenMembers written({true, &ours});
    const SeenMembers current({true, &theirs});
    const bool is_map = stored != nullptr && stored->kind() == TypeKind::kMap;
    Value::Object members;
    for (const Value* const side : {&theirs, &ours}) {
      for (const auto& [name, member] : side->members()) {
        if (side == &ours && current[name].json != nullptr) continue;
        const PathScope scope(path_, {name});
        SYNCLINE_TRY_ASSIGN(merged,
                            merge(shown(read[name]), shown(written[name]), shown(current[name]),
                                  is_map ? Map(*stored).type_at(name) : nullptr));
        if (merged) members.emplace_back(name, *std::move(merged));
      }
    }
    return std::optional(Value(std::move(members)));
  }

  /// Keeps their order. What we add or move goes before the next element that neither has moved.
  Merged merge_lists(const Value::Array& base, const Value& our_list, const Value& their_list,
                     SharedType* stored) {
    const ListVersion ours(base, our_list);
    const ListVersion theirs(base, their_list);
    std::vector<Element> elements;
    if (stored != nullptr && stored->kind() == TypeKind::kArray)
      elements = Array(*stored).elements();
    std::vector<std::optional<Value>> merged;
    for (std::size_t from = 0; from < base.size(); ++from) {
      const PathScope scope(path_, {from});
      const std::size_t at = theirs.indexes[from];
      if (ours.has_moved(from) && (at == kGone || theirs.has_moved(from))) return conflict();
      const bool are_other_records =
          base[from].is_object() && (ours.has_replaced(from) || theirs.has_replaced(from));
      if (are_other_records && !is_same(&base[from], ours.find(from)) &&
          !is_same(theirs.find(from), &base[from]) && !is_same(theirs.find(from), ours.find(from)))
        return conflict();
      SYNCLINE_TRY_ASSIGN(one, merge(&base[from], ours.find(from), theirs.find(from),
                                     at < elements.size() ? type_in(elements[at]) : nullptr));
      merged.push_back(std::move(one));
    }
    SYNCLINE_TRY_ASSIGN(placed, place_ours(ours, theirs, merged));
    Value::Array items;
    for (std::size_t i = 0; i <= theirs.items.size(); ++i) {
      std::ranges::move(placed[i], std::back_inserter(items));
      if (i == theirs.items.size()) break;
      if (theirs.is_new(i)) {
        items.push_back(theirs.items[i]);
      } else if (const std::size_t from = theirs.pairings[i].from;
                 merged[from] && !ours.has_moved(from)) {
        items.push_back(*std::move(merged[from]));
      }
    }
    return std::optional(Value(std::move(items)));
  }

  /// Returns the elements that we add or move, by the index in their list before which they go.
  Result<std::vector<Value::Array>> place_ours(const ListVersion& ours, const ListVersion& theirs,
                                               const std::vector<std::optional<Value>>& merged) {
    std::map<std::string, const Value*> their_records;
    for (std::size_t i = 0; i < theirs.items.size(); ++i)
      if (const auto key = theirs.is_new(i) ? RecordKey::of(theirs.items[i]) : std::nullopt)
        their_records.emplace(key->key, &theirs.items[i]);
    std::vector<Value::Array> placed(theirs.items.size() + 1);
    Value::Array waiting;
    for (std::size_t i = 0; i < ours.items.size(); ++i) {
      const std::size_t from = ours.pairings[i].from;
      if (ours.is_new(i)) {
        const std::optional<RecordKey> key = RecordKey::of(ours.items[i]);
        const auto twin = key ? their_records.find(key->key) : their_records.end();
        if (twin == their_records.end()) waiting.push_back(ours.items[i]);
        if (twin != their_records.end() && !is_same(twin->second, &ours.items[i]))
          return conflict();
      } else if (ours.has_moved(from)) {
        waiting.push_back(*merged[from]);
      } else if (theirs.find(from) != nullptr && !theirs.has_moved(from)) {
        placed[theirs.indexes[from]] = std::exchange(waiting, {});
      }
    }
    placed.back() = std::move(waiting);
    return placed;
  }

  const std::string& pointer_;
  Path path_;
};

}  // namespace

Result<Value> merge_json(const Value& base, const Value& ours, const Value& theirs,
                         const Element& stored, const std::string& pointer) {
  SYNCLINE_TRY_ASSIGN(merged, JsonMerge(pointer).merge(&base, &ours, &theirs, type_in(stored)));
  return *std::move(merged);
}

}  // namespace syncline::content
