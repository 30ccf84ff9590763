#include "content/rival.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "content/initial_content.hpp"
#include "content/record_match.hpp"
#include "content/text_difference.hpp"
#include "content/writer.hpp"
#include "crdt/engine.hpp"
#include "crdt/inspect.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

std::string with_embeds(SharedType& text) { return Text(text).slice(0, Text(text).size()); }

Value key_members(SharedType& map) {
  Value keys = Value::object();
  for (const std::string_view name : kKeyMembers)
    if (const std::optional<Element> member = Map(map).get(name))
      if (const auto* const plain = std::get_if<Value>(&*member))
        keys.set(std::string(name), *plain);
  return keys;
}

bool are_positions(const Value& a, const Value& b) {
  return a.items().size() > 1 && a.items().size() == b.items().size() && is_tuple(a) && is_tuple(b);
}

/// Returns the ID of the first character, if `text` began as `string`. A compaction hides that.
std::optional<ID> start_of_copy(SharedType& text, const std::string& string) {
  const crdt::TypeState& state = crdt::state_of(text);
  const crdt::StructStore& store = state.engine.store;
  const auto is_first_written = [&](crdt::Ref ref) {
    return store[ref].origin() == crdt::kNowhere && store[ref].right_origin() == crdt::kNowhere;
  };
  crdt::Ref ref = state.first;
  while (ref != crdt::kNone && !is_first_written(ref)) ref = store[ref].right;
  if (ref == crdt::kNone) return std::nullopt;

  const ID first = store.id_of(store[ref]);
  const std::u16string wanted = encoding::to_utf16(string);
  std::size_t matched = 0;
  for (; ref != crdt::kNone && matched < wanted.size(); ref = store[ref].right) {
    const crdt::Item& item = store[ref];
    if (store.id_of(item) != ID{first.client, first.clock + matched}) continue;
    const std::size_t length = std::min<std::size_t>(item.length(), wanted.size() - matched);
    if (!item.deleted &&
        (item.kind != crdt::StructKind::kString ||
         !encoding::to_utf16(store.text(item)).starts_with(wanted.substr(matched, length))))
      return std::nullopt;
    matched += length;
  }
  return matched == wanted.size() ? std::optional(first) : std::nullopt;
}

class Yielding {
 public:
  Yielding(const Doc& before, const crdt::Tentative& marks, const crdt::IdSet& defaults,
           bool was_deleted)
      : before_(before), marks_(marks), defaults_(defaults), was_deleted_(was_deleted) {}

  void container(ID id, SharedType& rival) {
    SharedType* const ours = crdt::live_type_at(before_, id);
    if (ours != nullptr && rival.kind() == TypeKind::kMap &&
        has_other_key(key_members(*ours), key_members(rival)))
      return;
    if (was_deleted_ && ours != nullptr && rival.kind() == TypeKind::kArray &&
        are_positions(ours->to_json(), rival.to_json()))
      return;
    aliases_.push_back({.from = id, .to = rival.id(), .is_container = true});
    const auto conversion =
        std::ranges::find(marks_.conversions, id, &crdt::Tentative::Conversion::text);
    if (conversion != marks_.conversions.end()) return converted(*conversion, rival);
    if (ours == nullptr) return;
    if (rival.kind() == TypeKind::kMap) members(Map(*ours), Map(rival));
    if (rival.kind() == TypeKind::kArray) elements(*ours, rival);
    if (rival.kind() == TypeKind::kText) characters(*ours, rival);
  }

  Yielded take() && { return {std::move(aliases_), std::move(dropped_)}; }

 private:
  void unit(ID from, std::optional<ID> to) {
    const auto continues = [](ID first, std::uint64_t length, ID next) {
      return next == ID{first.client, first.clock + length};
    };
    crdt::Alias& last = aliases_.back();
    const bool joins = !last.is_container && continues(last.from, last.length, from) &&
                       (last.to && to ? continues(*last.to, last.length, *to) : last.to == to);
    joins ? void(++last.length) : aliases_.push_back({.from = from, .to = to});
  }

  /// A shared type yields only to one of its kind, which can take the edits inside it.
  void value(ID id, const Element& ours, ID rival_id, const Element& rival) {
    const SharedType* const type = type_in(ours);
    if (type == nullptr) return unit(id, rival_id);
    if (is_type(rival, type->kind())) container(id, *type_in(rival));
  }

  /// Leaves out a default that the rival has deleted, unless its writer has added to it.
  void drop(ID id, std::optional<ID> tombstone) {
    const std::optional<crdt::IdSet> units = unedited_units(before_, id, defaults_);
    if (!units) return;
    dropped_.add(*units);
    unit(id, crdt::live_type_at(before_, id) == nullptr ? tombstone : std::nullopt);
  }

  void members(Map ours, Map rival) {
    for (const std::string& key : ours.keys()) {
      const ID id = *ours.entry_id(key);
      if (!marks_.units.contains(id)) continue;
      if (!rival.has(key)) {
        if (crdt::value_at(rival.type().doc(), {.root = {}, .holder = rival.type().id()}, key))
          drop(id, std::nullopt);
      } else if (!was_deleted_ || type_in(*ours.get(key)) != nullptr) {
        value(id, *ours.get(key), *rival.entry_id(key), *rival.get(key));
      }
    }
  }

  void elements(SharedType& ours, SharedType& rival) {
    const std::vector<ID> ids = element_ids(ours);
    std::vector<std::size_t> indexes;
    Value initial = Value::array();
    for (std::size_t i = 0; i < ids.size(); ++i) {
      if (!marks_.units.contains(ids[i])) continue;
      indexes.push_back(i);
      initial.items().push_back(to_json(Array(ours).get(i)));
    }
    const Value theirs = rival.to_json();
    if (are_positions(initial, theirs)) {
      for (std::size_t n = 0; n < indexes.size(); ++n) unit(ids[indexes[n]], element_id(rival, n));
      return;
    }
    const std::vector<Pairing> pairings =
        match_records(listed(theirs.items()), listed(initial.items()));
    std::map<ID, Counterpart> first;
    std::set<ID> taken;
    for (const Counterpart& pair : counterparts(ours, defaults_, rival)) {
      first.emplace(pair.ours, pair);
      taken.insert(pair.theirs);
    }
    for (std::size_t n = 0; n < pairings.size(); ++n) {
      const ID id = ids[indexes[n]];
      const auto pair = first.find(id);
      const std::size_t at = pairings[n].from;
      std::optional<ID> other;
      if (pair != first.end() && !pair->second.is_deleted) {
        other = pair->second.theirs;
      } else if (pairings[n].is_same() && !taken.contains(element_id(rival, at)) &&
                 (theirs[at] == initial[n] || has_same_key(theirs[at], initial[n]))) {
        other = element_id(rival, at);
      }
      if (const auto element = other ? crdt::live_element_at(rival.doc(), *other) : std::nullopt) {
        value(id, Array(ours).get(indexes[n]), *other, *element);
      } else if (pair != first.end()) {
        drop(id, pair->second.theirs);
      }
    }
  }

  void characters(SharedType& ours, SharedType& rival) {
    const std::u16string all = encoding::to_utf16(with_embeds(ours));
    std::vector<ID> ids;
    std::u16string initial;
    std::size_t index = 0;
    for (const ID id : element_ids(ours)) {
      if (marks_.units.contains(id)) {
        ids.push_back(id);
        initial += all[index];
      }
      ++index;
    }
    const std::size_t found = encoding::to_utf16(with_embeds(rival)).find(initial);
    if (found == std::u16string::npos) {
      for (const Counterpart& pair : counterparts(ours, defaults_, rival))
        pair.is_deleted ? drop(pair.ours, pair.theirs) : unit(pair.ours, pair.theirs);
      return;
    }
    const std::vector<ID> theirs = element_ids(rival);
    for (std::size_t i = 0; i < ids.size(); ++i) unit(ids[i], theirs[found + i]);
  }

  void converted(const crdt::Tentative::Conversion& conversion, SharedType& rival) {
    const std::size_t length = encoding::utf16_length(conversion.string);
    if (const std::optional<ID> first = start_of_copy(rival, conversion.string))
      return aliases_.push_back({.from = conversion.first, .length = length, .to = first});
    const std::vector<ID> theirs = element_ids(rival);
    std::vector<TextDifference> edits =
        character_differences(conversion.string, with_embeds(rival));
    edits.push_back({length, {}, {}});
    std::size_t ours = 0;
    std::size_t there = 0;
    const auto next = [&] { return ID{conversion.first.client, conversion.first.clock + ours++}; };
    for (const TextDifference& edit : edits) {
      while (ours < edit.index) unit(next(), theirs[there++]);
      for (std::size_t left = encoding::utf16_length(edit.removed); left > 0; --left)
        unit(next(), std::nullopt);
      there += encoding::utf16_length(edit.inserted);
    }
  }

  const Doc& before_;
  const crdt::Tentative& marks_;
  /// The units that may yield to deleted content.
  const crdt::IdSet& defaults_;
  const bool was_deleted_;
  crdt::IdSet dropped_;
  std::vector<crdt::Alias> aliases_;
};

}  // namespace

Yielded yield_to(SharedType& rival, const Doc& before, ID ours, const crdt::Tentative& marks,
                 const crdt::IdSet& initial, bool was_deleted) {
  const crdt::IdSet none;
  SharedType* const type = crdt::live_type_at(before, ours);
  const bool is_default = !was_deleted && type != nullptr &&
                          !is_single_entry(before, ours, initial) &&
                          !meets_emptied_list(*type, initial, rival);
  Yielding yielding(before, marks, is_default ? initial : none, was_deleted);
  yielding.container(ours, rival);
  return std::move(yielding).take();
}

}  // namespace syncline::content
