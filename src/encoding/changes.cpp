// Change records as JSON and as a line of text.
#include "syncline/changes.hpp"

#include <algorithm>
#include <ostream>

#include "encoding/utf16.hpp"
#include "syncline/record_path.hpp"

namespace syncline {
namespace {

Value to_value(const Path& path) {
  Value::Array steps;
  steps.reserve(path.size());
  for (const Step& step : path)
    steps.push_back(std::visit([](const auto& named) { return Value(named); }, step));
  return steps;
}

}  // namespace

std::string_view name(Change::Type type) {
  switch (type) {
    case Change::Type::kAdd:
      return "add";
    case Change::Type::kUpdate:
      return "update";
    case Change::Type::kDelete:
      return "delete";
    case Change::Type::kSplice:
      return "splice";
    case Change::Type::kFormat:
      return "format";
  }
  return "update";
}

TextDelta to_delta(const Change& change) {
  const bool splice = change.type == Change::Type::kSplice && change.inserted.is_string();
  if (!splice && change.type != Change::Type::kFormat)
    throw Error(Code::kSchema, "the " + std::string(name(change.type)) + " of \"" +
                                   to_pointer(change.path) +
                                   "\" does not edit a text: read the text again");
  TextDelta delta;
  if (change.index > 0) delta.emplace_back().retain = change.index;
  delta.insert(delta.end(), change.delta.begin(), change.delta.end());
  if (!splice) return delta;
  if (change.delta.empty() && !change.inserted.string().empty())
    delta.emplace_back().insert = change.inserted;
  if (const std::size_t removed = encoding::utf16_length(change.removed.string()); removed > 0)
    delta.emplace_back().erase = removed;
  return delta;
}

// src/object/resume/record_marks.hpp describes the marks.
std::optional<RecordPath> record_of(const Change& change) {
  const Value* const marks = change.context.find("records");
  if (marks == nullptr || !marks->is_array()) return std::nullopt;
  std::optional<RecordPath> record;
  for (const Value& mark : marks->items()) {
    const Value* const key = mark.find("key");
    if (key == nullptr) continue;
    const auto depth =
        static_cast<std::ptrdiff_t>(std::min(mark["depth"].as<std::size_t>(), change.path.size()));
    record = RecordPath{*key, Path(change.path.begin() + depth, change.path.end())};
  }
  return record;
}

Value to_value(const Change& change) {
  Value::Object members{{"type", name(change.type)}, {"path", to_value(change.path)}};
  if (change.type == Change::Type::kSplice) {
    members.emplace_back("index", change.index);
    members.emplace_back("removed", change.removed);
    members.emplace_back("inserted", change.inserted);
  }
  if (change.type == Change::Type::kFormat) members.emplace_back("index", change.index);
  if (!change.delta.empty()) members.emplace_back("delta", delta_to_value(change.delta));
  if (change.root != "data") members.emplace_back("root", change.root);
  if (change.old_value) members.emplace_back("old", *change.old_value);
  if (change.new_value) members.emplace_back("new", *change.new_value);
  members.emplace_back("by", change.by ? Value(*change.by) : Value());
  members.emplace_back("local", change.local);
  if (!change.cause.empty()) members.emplace_back("cause", change.cause);
  if (const std::optional<RecordPath> record = record_of(change))
    members.emplace_back("record",
                         Value::object({{"key", record->key}, {"path", to_value(record->path)}}));
  return members;
}

std::ostream& operator<<(std::ostream& out, const Change& change) {
  out << name(change.type) << ' ';
  if (change.root != "data") out << change.root << ':';
  out << to_pointer(change.path);
  switch (change.type) {
    case Change::Type::kAdd:
      if (change.new_value) out << ' ' << *change.new_value;
      break;
    case Change::Type::kUpdate:
      if (change.old_value) out << ' ' << *change.old_value;
      if (change.new_value) out << " -> " << *change.new_value;
      break;
    case Change::Type::kDelete:
      if (change.old_value) out << " (was " << *change.old_value << ')';
      break;
    case Change::Type::kSplice:
      out << " at " << change.index << ": " << change.removed << " -> " << change.inserted;
      break;
    case Change::Type::kFormat:
      out << " at " << change.index << ": " << delta_to_value(change.delta);
      break;
  }
  if (change.by) out << " by " << *change.by;
  if (!change.cause.empty()) out << " (" << change.cause << ')';
  return out;
}

}  // namespace syncline
