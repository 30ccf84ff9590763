#include "content/swaps.hpp"

#include <vector>

#include "content/likeness.hpp"
#include "content/record_match.hpp"

namespace syncline::content {
namespace {

Error swap_error(const std::string& place) {
  return {Code::kDenied, "hidden",
          "cannot give " + place +
              " the content of another record, since hidden or unsubscribed parts would stay "
              "behind: write the members one by one, or keep a visible \"id\" in each record"};
}

}  // namespace

void Swaps::note(const Found& stored, const Value& value, IsPartial is_partial) {
  if (!stored.found() || !(value.is_object() || value.is_array())) return;
  const Value old = crdt::to_json(stored.element);
  const std::uint64_t before = hash_value(old);
  const std::uint64_t after = hash_value(value);
  if (old.kind() != value.kind() || before == after) return;
  // The hub judges what is replaced: a record with another key, or a plain value.
  if (value.is_object() && has_other_key(old, value)) return;
  SharedType* const type = stored.type();
  if (value.is_object() && stored.holder != nullptr && stored.holder->kind() == TypeKind::kMap) {
    const Record record{before, after, type != nullptr && is_partial(*stored.holder, stored.path)};
    maps_[stored.holder].try_emplace(to_pointer(stored.path), record).first->second.after = after;
  }
  if (type == nullptr) return;
  const auto note_part = [&](const Step& step, const Value& part) {
    if (!part.is_object() && !part.is_array()) return;
    Found inner = Tree(*type).find({step});
    inner.path.insert(inner.path.begin(), stored.path.begin(), stored.path.end());
    note(inner, part, is_partial);
  };
  if (value.is_object()) {
    for (const auto& [name, member] : value.members()) note_part(name, member);
  } else if (value.items().size() == old.items().size()) {
    for (std::size_t i = 0; i < value.items().size(); ++i) note_part(i, value.items()[i]);
  }
}

Result<void> Swaps::check() const {
  for (const auto& [map, records] : maps_) {
    Contents contents = rotating(records);
    for (const auto& [pointer, record] : records)
      if (record.is_partial && contents[record.before].had.contains(&record))
        return swap_error(pointer);
  }
  return {};
}

Swaps::Contents Swaps::rotating(const Records& records) {
  Contents contents;
  std::vector<const Record*> open;
  for (const auto& [pointer, record] : records) {
    if (record.before == record.after) continue;
    contents[record.before].had.insert(&record);
    contents[record.after].get.insert(&record);
    open.push_back(&record);
  }
  while (!open.empty()) {
    const Record* const record = open.back();
    open.pop_back();
    Holders& before = contents[record->before];
    Holders& after = contents[record->after];
    if ((!before.get.empty() && !after.had.empty()) || before.had.erase(record) == 0) continue;
    after.get.erase(record);
    if (before.had.empty()) open.insert(open.end(), before.get.begin(), before.get.end());
    if (after.get.empty()) open.insert(open.end(), after.had.begin(), after.had.end());
  }
  return contents;
}

Result<void> check_sibling_view(const Found& stored, const Value& value,
                                std::span<const SourceAt> sources, Swaps::IsPartial is_partial) {
  if (sources.empty() || !sources.front().path.empty() || !sources.front().source ||
      !value.is_object() || !stored.found() || stored.holder == nullptr ||
      stored.holder->kind() != TypeKind::kMap)
    return {};
  const Value old = crdt::to_json(stored.element);
  if (!old.is_object() || has_same_key(old, value)) return {};
  const std::vector<SharedType*>& viewed = sources.front().source->content.sources;
  const Map map(*stored.holder);
  for (const std::string& key : map.keys()) {
    const Element sibling = *map.get(key);
    if (type_in(sibling) != (viewed.empty() ? nullptr : viewed.front()) ||
        crdt::to_json(sibling) != value)
      continue;
    Path path = stored.path;
    path.back() = key;
    if (path != stored.path &&
        (is_partial(*stored.holder, stored.path) || is_partial(*stored.holder, path)))
      return swap_error(to_pointer(stored.path));
  }
  return {};
}

}  // namespace syncline::content
