#include "crdt/json_comparison.hpp"

#include <cstring>

#include "crdt/engine.hpp"
#include "crdt/tuning.hpp"

namespace syncline::crdt {
namespace {

/// A member that is not at its position is searched only in an object up to this size.
constexpr std::size_t kMembersSearchedMax = 64;

/// The types of one value are mostly made in the order in which they are compared.
constexpr std::size_t kTypesAhead = 12;

/// For a short name, a call of memcmp() costs more than the comparison.
bool is_same_name(std::string_view a, std::string_view b) {
  if (a.size() != b.size()) return false;
  const auto same_at = [&](auto word, std::size_t at) {
    return std::memcmp(a.data() + at, b.data() + at, sizeof(word)) == 0;
  };
  const auto same_ends = [&](auto word) {
    return same_at(word, 0) && same_at(word, a.size() - sizeof(word));
  };
  if (a.empty() || a.size() > 2 * sizeof(std::uint64_t)) return a == b;
  if (a.size() >= sizeof(std::uint64_t)) return same_ends(std::uint64_t{});
  if (a.size() >= sizeof(std::uint32_t)) return same_ends(std::uint32_t{});
  return a.size() > 1 ? same_ends(std::uint16_t{}) : a[0] == b[0];
}

class JsonComparison {
 public:
  explicit JsonComparison(const Engine& engine) : engine_(engine), store_(engine.store) {}

  bool type_has(const TypeState& type, const Value& json, int depth) const {
    if (depth > tuning::kJsonDepthMax) return false;
    if (type.type_kind == TypeKind::kMap) return json.is_object() && map_has(type, json, depth + 1);
    if (type.type_kind == TypeKind::kArray)
      return json.is_array() && list_has(type, json.items(), depth + 1);
    return type.type_kind == TypeKind::kText && json.is_string() &&
           engine_.text_of(type, {}) == json.string();
  }

 private:
  bool unit_has(const Item& item, std::uint64_t offset, const Value& json, int depth) const {
    if (item.kind == StructKind::kAny) return store_.has_value(item, offset, json);
    if (item.kind != StructKind::kType) return false;
    engine_.prefetch_type(static_cast<std::size_t>(item.content()) + kTypesAhead);
    return type_has(engine_.type(static_cast<TypeIndex>(item.content())), json, depth);
  }

  bool map_has(const TypeState& map, const Value& json, int depth) const {
    const Value::Object& members = json.members();
    if (map.members != members.size()) return false;
    auto next = members.begin();
    return map.map.each_live(store_, [&](const KeyMap::Entry& entry) {
      const std::string_view name = engine_.key_text(entry.key);
      const Value::Member& likely = *next++;
      const Value* const member = is_same_name(likely.first, name)        ? &likely.second
                                  : members.size() <= kMembersSearchedMax ? json.find(name)
                                                                          : nullptr;
      const Item& item = store_[entry.item];
      return member != nullptr && unit_has(item, item.length() - 1, *member, depth);
    });
  }

  bool list_has(const TypeState& list, const Value::Array& items, int depth) const {
    if (list.length != items.size()) return false;
    auto next = items.begin();
    for (Ref ref = list.first; next != items.end(); ref = store_[ref].right) {
      if (!store_[ref].visible()) ref = engine_.next_visible(list, ref);
      const Item& item = store_[ref];
      for (std::uint64_t offset = 0; offset < item.length(); ++offset)
        if (!unit_has(item, offset, *next++, depth)) return false;
    }
    return true;
  }

  const Engine& engine_;
  const StructStore& store_;
};

}  // namespace

bool has_json(const SharedType& type, const Value& json) {
  const TypeState& state = state_of(type);
  return JsonComparison(state.engine).type_has(state, json, 0);
}

}  // namespace syncline::crdt
