// Change records as JSON, with the record that a rejected change is in.
#include <algorithm>

#include "object/resume/context.hpp"
#include "syncline/changes.hpp"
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

std::optional<RecordPath> record_of(const Change& change) {
  std::optional<RecordPath> record;
  if (change.context.is_null()) return record;
  for (const object::RecordMark& mark : object::read_context(change.context).records) {
    const auto depth = static_cast<std::ptrdiff_t>(std::min(mark.depth, change.path.size()));
    if (mark.key) record = {*mark.key, Path(change.path.begin() + depth, change.path.end())};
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

}  // namespace syncline
