#include "content/path_reader.hpp"

#include <algorithm>

#include "content/tree.hpp"
#include "content/tuning.hpp"
#include "crdt/engine.hpp"

namespace syncline::content {

inline crdt::KeyIndex PathReader::find_key(const crdt::Engine& engine, std::string_view key) {
  if (key.size() > crdt::KeyText::kShort) return engine.find_key(key);
  const std::uint64_t word = crdt::KeyText(key).word();
  KnownKey& known = keys_[word * 0x9e3779b97f4a7c15 >> (64 - kKnownKeyBits)];
  // A key that the document lacks may come later.
  if (known.word != word || known.size != key.size() || known.index == crdt::kNone) [[unlikely]]
    known = {word, static_cast<std::uint32_t>(key.size()), engine.find_key(key)};
  return known.index;
}

inline crdt::SequenceIndex::Place PathReader::unit_at(crdt::TypeState& type, const Step& step) {
  crdt::Engine& engine = type.engine;
  if (type.type_kind == TypeKind::kMap) {
    const auto* const key = std::get_if<std::string>(&step);
    const crdt::KeyIndex known = key != nullptr ? find_key(engine, *key) : crdt::kNone;
    const crdt::Ref ref = known != crdt::kNone ? type.map.get(known) : crdt::kNone;
    if (ref == crdt::kNone || engine.store[ref].deleted) return {};
    return {ref, engine.store[ref].length() - 1};
  }
  if (type.type_kind != TypeKind::kArray) return {};
  const std::optional<std::size_t> index = index_of(step, type.length);
  return index && *index < type.length ? engine.find_position(type, *index)
                                       : crdt::SequenceIndex::Place();
}

PathReader::Sighting PathReader::find(SharedType& root, const Path& path) {
  crdt::TypeState* type = &state_of(root);
  crdt::Engine& engine = type->engine;
  for (auto step = path.begin(); step != path.end();) {
    const auto [ref, offset] = unit_at(*type, *step++);
    if (ref == crdt::kNone) return {};
    const crdt::Item& item = engine.store[ref];
    if (item.kind == crdt::StructKind::kType) {
      type = &engine.type(static_cast<crdt::TypeIndex>(item.content()));
      continue;
    }
    const auto decode = [&, at = offset] {
      return item.kind == crdt::StructKind::kAny ? engine.store.value(item, at)
                                                 : to_json(engine.element(item, at));
    };
    const crdt::Unit unit{item.client(), item.clock() + offset};
    if (const auto known = std::ranges::find(decoded_, unit, &Decoded::unit);
        known != decoded_.end()) {
      decoded_.splice(decoded_.begin(), decoded_, known);
    } else if (step == path.end()) {
      last_ = decode();
      return {.plain = &last_};
    } else {
      if (decoded_.size() == tuning::kDecodedValuesMax) decoded_.pop_back();
      decoded_.push_front({unit, decode()});
    }
    return {.plain = find_in(decoded_.front(), {step, path.end()})};
  }
  return {.type = type->type_kind != TypeKind::kUntyped ? type : nullptr};
}

const Value* PathReader::find_in(Decoded& decoded, std::span<const Step> path) {
  const Value* at = &decoded.value;
  for (const Step& step : path) {
    const auto* const key = std::get_if<std::string>(&step);
    if (at->is_array()) {
      const std::optional<std::size_t> index = index_of(step, at->items().size());
      at = index && *index < at->items().size() ? &at->items()[*index] : nullptr;
    } else if (!at->is_object() || key == nullptr) {
      at = nullptr;
    } else if (at->members().size() <= tuning::kMembersScannedMax) {
      at = at->find(*key);
    } else {
      Members& members = decoded.members[at];
      if (members.empty())
        for (const auto& [name, member] : at->members()) members.emplace(name, &member);
      const auto found = members.find(*key);
      at = found != members.end() ? found->second : nullptr;
    }
    if (at == nullptr) break;
  }
  return at;
}

Value PathReader::take(Sighting sighting) {
  if (sighting.type != nullptr) return sighting.type->to_json();
  if (sighting.plain == &last_) return std::move(last_);
  return *sighting.plain;
}

}  // namespace syncline::content
