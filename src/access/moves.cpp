#include "access/moves.hpp"

#include <algorithm>
#include <utility>

#include "content/record_match.hpp"

namespace syncline::access {

void RecordOutline::add(std::string_view key, const Value* value) {
  const bool is_scalar = value != nullptr && !value->is_object() && !value->is_array();
  encoding::Writer out;
  out.var_bytes(view_of(key));
  if (is_scalar) out.any(*value);
  std::string member(text_of(out.take()));
  if (is_scalar && !name && std::ranges::count(content::kKeyMembers, key) > 0) {
    name = std::move(member);
  } else {
    others.push_back(std::move(member));
  }
}

void outline_plain(const Value& value, std::vector<RecordOutline>& out) {
  if (value.is_array())
    for (const Value& element : value.items()) outline_plain(element, out);
  if (!value.is_object()) return;
  RecordOutline& record = out.emplace_back();
  for (const auto& [key, member] : value.members()) record.add(key, &member);
  for (const auto& [key, member] : value.members()) outline_plain(member, out);
}

NewRecords::NewRecords(const Touches& touches, const crdt::Doc& doc) {
  for (const NewStruct& added : touches.structs) {
    const crdt::Struct& item = *added.from;
    if (added.touch == kNoTouch || item.kind == crdt::StructKind::kDeleted) continue;
    const std::vector<Value> values =
        item.kind == crdt::StructKind::kAny ? item.content().values : std::vector<Value>();
    std::vector<RecordOutline> records;
    for (const Value& value : values) outline_plain(value, records);
    if (const auto key = item.key(); key && item.holder && !crdt::unit_at(doc, *item.holder))
      records.emplace_back().add(*key, values.empty() ? nullptr : &values.back());
    for (const RecordOutline& record : records) add(record, added.touch);
  }
}

void NewRecords::add(const RecordOutline& record, std::size_t touch) {
  if (record.name) touches_by_member_[*record.name].push_back(touch);
  for (const std::string& member : record.others) touches_by_member_[member].push_back(touch);
}

bool NewRecords::has_copy(const RecordOutline& removed, std::vector<std::size_t>& touches) {
  const auto is_added = [this](const std::string& one) { return touches_by_member_.contains(one); };
  const auto report = [&](const std::string& member) {
    std::ranges::copy(std::exchange(touches_by_member_.at(member), {}),
                      std::back_inserter(touches));
  };
  if (removed.name && is_added(*removed.name)) {
    report(*removed.name);
    return true;
  }
  if (removed.others.empty() || !std::ranges::all_of(removed.others, is_added)) return false;
  std::ranges::for_each(removed.others, report);
  return true;
}

}  // namespace syncline::access
