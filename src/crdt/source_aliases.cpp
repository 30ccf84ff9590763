#include "crdt/source_aliases.hpp"

#include <algorithm>
#include <utility>

#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "encoding/utf16.hpp"

namespace syncline::crdt {
namespace {

/// An element or character. Its content is missing if it is deleted, and null for a shared type.
struct SequenceUnit {
  ID id;
  std::optional<Value> content;
};

/// Returns the units of a list or text that `counts`, without its formats.
std::vector<SequenceUnit> sequence_units(SharedType& type, FunctionRef<bool(ID, bool)> counts) {
  const TypeState& state = state_of(type);
  const StructStore& store = state.engine.store;
  std::vector<SequenceUnit> units;
  for (Ref ref = state.first; ref != kNone; ref = store[ref].right) {
    const Item& item = store[ref];
    if (item.kind == StructKind::kFormat) continue;
    const ID first = store.id_of(item);
    const bool is_string = item.kind == StructKind::kString;
    const std::u16string characters = is_string ? encoding::to_utf16(store.text(item)) : u"";
    std::vector<Element> elements;
    if (!item.deleted && !is_string) state.engine.elements(item, elements);
    for (std::size_t i = 0; i < item.length(); ++i) {
      const ID id{first.client, first.clock + i};
      if (!counts(id, item.deleted)) continue;
      SequenceUnit& unit = units.emplace_back(SequenceUnit{id, std::nullopt});
      if (item.deleted) continue;
      const Value* const plain = is_string ? nullptr : std::get_if<Value>(&elements[i]);
      unit.content = is_string ? Value(int{characters[i]}) : plain != nullptr ? *plain : Value();
    }
  }
  return units;
}

/// Returns the lowest indexes in `all` that `some` can have, for as many of them as fit.
std::vector<std::size_t> earliest_places(const std::vector<SequenceUnit>& some,
                                         const std::vector<SequenceUnit>& all) {
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < all.size() && places.size() < some.size(); ++i)
    if (const auto& content = some[places.size()].content; !content || content == all[i].content)
      places.push_back(i);
  return places;
}

class SourcePairing {
 public:
  SourcePairing(Doc& copies, Doc& doc, const IdSet& had) : copies_(copies), doc_(doc), had_(had) {}

  std::vector<Alias> run(Move move) && {
    pair(move.to, move.from);
    while (!open_.empty()) {
      const auto [copy, source] = open_.back();
      open_.pop_back();
      members(Map(*copy), Map(*source));
      elements(*copy, *source);
    }
    return std::move(aliases_);
  }

 private:
  void pair(ID copy, std::optional<ID> source) {
    const auto follows = [](ID first, std::uint64_t length, ID next) {
      return next == ID{first.client, first.clock + length};
    };
    Alias* const last = aliases_.empty() ? nullptr : &aliases_.back();
    if (last != nullptr && last->to && source && follows(last->from, last->length, copy) &&
        follows(*last->to, last->length, *source)) {
      ++last->length;
    } else {
      aliases_.push_back({.from = copy, .to = source});
    }
    SharedType* const ours = source ? live_type_at(copies_, copy) : nullptr;
    SharedType* const theirs = ours != nullptr ? live_type_at(doc_, *source) : nullptr;
    if (theirs != nullptr && theirs->kind() == ours->kind()) open_.emplace_back(ours, theirs);
  }

  void members(Map copy, Map source) {
    for (const std::string& key : copy.keys()) {
      const std::optional<ID> theirs = source.entry_id(key);
      pair(*copy.entry_id(key), theirs && had_.contains(*theirs) ? theirs : std::nullopt);
    }
  }

  void elements(SharedType& copy, SharedType& source) {
    const auto ours = sequence_units(copy, [](ID, bool deleted) { return !deleted; });
    const auto theirs = sequence_units(source, [this](ID id, bool) { return had_.contains(id); });
    // A compaction drops the units that others have removed, so `theirs` may have gaps.
    const std::vector<std::size_t> first = earliest_places(theirs, ours);
    if (first.size() < theirs.size()) return;
    const std::vector<std::size_t> last =
        earliest_places({theirs.rbegin(), theirs.rend()}, {ours.rbegin(), ours.rend()});
    for (std::size_t i = 0; i < theirs.size(); ++i)
      if (first[i] == ours.size() - 1 - last[theirs.size() - 1 - i])
        pair(ours[first[i]].id, theirs[i].id);
  }

  Doc& copies_;
  Doc& doc_;
  const IdSet& had_;
  std::vector<std::pair<SharedType*, SharedType*>> open_;
  std::vector<Alias> aliases_;
};

}  // namespace

std::vector<Alias> source_aliases(Doc& copies, Doc& doc, Move move, const IdSet& had) {
  return SourcePairing(copies, doc, had).run(move);
}

}  // namespace syncline::crdt
