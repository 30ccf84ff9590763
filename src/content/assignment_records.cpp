#include "content/assignment_records.hpp"

#include <algorithm>

#include "content/errors.hpp"
#include "content/record_match.hpp"

namespace syncline::content {
namespace {

class AssignmentRecorder {
 public:
  AssignmentRecorder(Path path, RecordsByText texts, Changes& records)
      : path_(std::move(path)), texts_(std::move(texts)), records_(records) {}

  void compare(const Assigned& value) {
    const auto& [before, after, given, shape] = value;
    if (before != nullptr && after != nullptr) {
      if (*before == *after || (before->is_string() && take_text(before->string()))) return;
      const bool by_parts = path_.empty() || shape->kind != Shape::Kind::kValue;
      if (by_parts && before->is_object() && after->is_object()) return members(value);
      if (by_parts && before->is_array() && after->is_array() && !is_tuple_member(value))
        return elements(value);
    } else if (before == after) {
      return;
    }
    Change& change = add(before == nullptr  ? Change::Type::kAdd
                         : after == nullptr ? Change::Type::kDelete
                                            : Change::Type::kUpdate);
    if (before != nullptr) change.old_value = *before;
    if (after != nullptr) change.new_value = given != nullptr && *given == *after ? *given : *after;
  }

 private:
  Change& add(Change::Type type) {
    Change& change = records_.emplace_back(type);
    change.path = path_;
    return change;
  }

  bool take_text(const std::string& before) {
    const auto found = texts_.find(path_);
    if (found == texts_.end() || found->second.before != before) return false;
    for (Change& change : found->second.changes) {
      change.path = path_;
      records_.push_back(std::move(change));
    }
    return true;
  }

  bool is_tuple_member(const Assigned& list) const {
    return !path_.empty() && std::holds_alternative<std::string>(path_.back()) &&
           list.before->items().size() == list.after->items().size() &&
           is_tuple(*list.after, *list.shape);
  }

  void members(const Assigned& map) {
    std::map<std::string_view, Assigned> parts;
    for (const auto& [name, member] : map.before->members()) parts[name].before = &member;
    for (const auto& [name, member] : map.after->members()) parts[name].after = &member;
    std::vector<std::string_view> order;
    for (const Shape::Member& member : map.shape->members) order.push_back(member.name);
    for (const auto& [name, part] : parts)
      if (part.after == nullptr) order.push_back(name);
    if (map.given != nullptr && map.given->is_object()) {
      for (const auto& [name, member] : map.given->members()) {
        parts[name].given = &member;
        order.push_back(name);
      }
    }
    for (const auto& [name, member] : map.after->members()) order.push_back(name);
    for (const std::string_view name : order) {
      auto part = parts.extract(name);
      if (part.empty()) continue;
      const Shape* const shape = map.shape->member(name);
      part.mapped().shape = shape != nullptr ? shape : &Shape::value();
      const PathScope scope(path_, {std::string(name)});
      compare(part.mapped());
    }
  }

  void elements(const Assigned& list) {
    const std::span<const Value> before = list.before->items();
    const std::span<const Value> after = list.after->items();
    if (list.shape->kind == Shape::Kind::kValue) return splice(0, before, after);
    const bool is_aligned = list.given != nullptr && list.given->is_array() &&
                            list.given->items().size() == after.size();
    const auto given = [&](std::size_t index) {
      return is_aligned ? &list.given->items()[index] : nullptr;
    };
    const std::size_t both = std::min(before.size(), after.size());
    std::size_t at = 0;
    std::size_t suffix = 0;
    while (at < both && before[at] == after[at]) ++at;
    while (suffix < both - at &&
           before[before.size() - 1 - suffix] == after[after.size() - 1 - suffix])
      ++suffix;
    for (; at < both - suffix; ++at) {
      const PathScope scope(path_, {at});
      compare({&before[at], &after[at], given(at), &list.shape->element()});
    }
    if (before.size() > after.size())
      splice(at, before.subspan(at, before.size() - after.size()), {});
    for (; at < after.size() - suffix; ++at) splice(at, {}, after.subspan(at, 1));
  }

  void splice(std::size_t index, std::span<const Value> removed, std::span<const Value> inserted) {
    Change& change = add(Change::Type::kSplice);
    change.index = index;
    change.removed = Value::Array(removed.begin(), removed.end());
    change.inserted = Value::Array(inserted.begin(), inserted.end());
  }

  Path path_;
  RecordsByText texts_;
  Changes& records_;
};

}  // namespace

void record_assignment(Path path, const Assigned& assigned, RecordsByText texts, Changes& records) {
  AssignmentRecorder(std::move(path), std::move(texts), records).compare(assigned);
}

}  // namespace syncline::content
