// docs/internals/formats.md has the stored form.
#include "object/resume/context.hpp"

#include <algorithm>
#include <utility>

#include "content/cursor.hpp"

namespace syncline::object {
namespace {

/// Moves a member out of `object`.
std::optional<Value> take(Value& object, std::string_view name) {
  if (object.find(name) == nullptr) return std::nullopt;
  return std::move(object[name]);
}

template <typename T>
std::optional<T> take_as(Value& object, std::string_view name) {
  const Value* const member = object.find(name);
  return member != nullptr ? std::optional(member->as<T>()) : std::nullopt;
}

std::optional<crdt::RelativePosition> take_position(Value& object, std::string_view name) {
  const Value* const json = object.find(name);
  if (json == nullptr) return std::nullopt;
  return crdt::RelativePosition::from_json(*json).take_or_throw();
}

/// Reads a flat list of clients and clocks.
std::vector<crdt::ID> take_ids(Value& object, std::string_view name) {
  const Value numbers = take(object, name).value_or(Value::array());
  std::vector<crdt::ID> ids;
  for (std::size_t i = 0; i + 1 < numbers.items().size(); i += 2)
    ids.push_back({numbers[i].as<crdt::ClientId>(), numbers[i + 1].as<crdt::Clock>()});
  return ids;
}

Value flattened(const std::vector<crdt::ID>& ids) {
  Value::Array numbers;
  for (const crdt::ID id : ids) numbers.insert(numbers.end(), {Value(id.client), Value(id.clock)});
  return numbers;
}

crdt::ID id_in(const Value& stored) {
  return {stored["client"].as<crdt::ClientId>(), stored["clock"].as<crdt::Clock>()};
}

/// Returns the members that both kinds of mark have.
Value mark_at(std::size_t depth, crdt::ID id) {
  return Value::object({{"depth", depth}, {"client", id.client}, {"clock", id.clock}});
}

RecordMark read_mark(Value stored) {
  RecordMark mark{.depth = stored["depth"].as<std::size_t>(),
                  .id = id_in(stored),
                  .outline = take(stored, "outline"),
                  .key = take(stored, "key"),
                  .is_gone = stored.find("gone") != nullptr};
  if (const auto identity = take_as<std::string>(stored, "identity"))
    mark.lookup = {*identity, stored["names"].items(), stored["others"].as<std::size_t>()};
  if (std::optional<Value> typed = take(stored, "content"))
    mark.content = {std::move(stored["value"]), *std::move(typed),
                    stored["holds"].as<std::vector<std::string>>()};
  return mark;
}

Value write_mark(RecordMark mark) {
  Value out = mark_at(mark.depth, mark.id);
  if (mark.outline) out.set("outline", *std::move(mark.outline));
  if (mark.key) out.set("key", *std::move(mark.key));
  if (mark.lookup) {
    out.set("identity", mark.lookup->identity);
    out.set("names", std::move(mark.lookup->names));
    out.set("others", mark.lookup->others);
  }
  if (mark.is_gone) out.set("gone", true);
  if (mark.content) {
    out.set("holds", mark.content->holds);
    out.set("value", std::move(mark.content->json));
    out.set("content", std::move(mark.content->typed));
  }
  return out;
}

RemovalNotes read_removal(Value& stored) {
  return {take_ids(stored, "ids"),
          take_as<std::vector<std::size_t>>(stored, "twins").value_or(std::vector<std::size_t>()),
          take_ids(stored, "seen"), take_as<std::size_t>(stored, "size")};
}

void write_removal(const RemovalNotes& removal, Value& out) {
  if (!removal.ids.empty()) out.set("ids", flattened(removal.ids));
  if (!removal.seen.empty()) out.set("seen", flattened(removal.seen));
  if (!removal.twins.empty()) out.set("twins", removal.twins);
  if (removal.list_size) out.set("size", *removal.list_size);
}

TextNotes read_text(Value& stored) {
  TextNotes text;
  text.anchor = take_position(stored, "anchor");
  text.plain_anchor = take_position(stored, "after");
  text.right = take_position(stored, "right");
  if (const Value* const bound = stored.find("bound"))
    text.bound = {*bound == "end" ? std::nullopt : take_position(stored, "bound")->item};
  text.takes_end = stored.find("last") != nullptr;
  text.formatted = take_as<std::string>(stored, "formatted");
  if (std::optional<Value> base = take(stored, "base"))
    text.base = {(*base)["up"].as<std::size_t>(), std::move((*base)["content"])};
  return text;
}

void write_text(TextNotes text, Value& out) {
  if (text.anchor) out.set("anchor", content::cursor_json(*text.anchor));
  if (text.plain_anchor) out.set("after", content::cursor_json(*text.plain_anchor));
  if (text.formatted) out.set("formatted", *text.formatted);
  if (text.right) out.set("right", content::cursor_json(*text.right));
  if (text.takes_end) out.set("last", true);
  if (text.bound) {
    crdt::RelativePosition bound;
    bound.item = text.bound->unit;
    out.set("bound", bound.item ? bound.to_json() : Value("end"));
  }
  if (text.base)
    out.set("base", Value::object({{"up", text.base->up}, {"content", text.base->typed}}));
}

}  // namespace

Context read_context(Value stored) {
  Context context;
  if (!stored.is_object()) return context;
  context.typed = take(stored, "content");
  for (Value& mark : take(stored, "records").value_or(Value::array()).items())
    context.records.push_back(read_mark(std::move(mark)));
  for (const Value& mark : take(stored, "sequences").value_or(Value::array()).items())
    context.sequences.push_back(
        {mark["depth"].as<std::size_t>(), id_in(mark), mark.find("gone") != nullptr});
  context.removal = read_removal(stored);
  if (std::optional<Value> replaced = take(stored, "replaced")) {
    context.replaced.emplace();
    for (const Value& old : replaced->items())
      context.replaced->push_back({id_in(old), old.find("outdated") != nullptr});
  }
  context.text = read_text(stored);
  context.must_replace = stored.find("replaces") != nullptr;
  context.is_outdated_move = stored.find("outdated_move") != nullptr;
  context.is_move_source = stored.find("move_source") != nullptr;
  context.group = take_as<std::string>(stored, "group").value_or("");
  context.part = take_as<std::size_t>(stored, "part");
  return context;
}

Value write_context(Context context) {
  Value out = Value::object();
  if (context.typed) out.set("content", *std::move(context.typed));
  write_removal(context.removal, out);
  write_text(std::move(context.text), out);
  Value::Array marks;
  for (RecordMark& mark : context.records) marks.push_back(write_mark(std::move(mark)));
  if (!marks.empty()) out.set("records", std::move(marks));
  Value::Array sequences;
  for (const SequenceMark& mark : context.sequences) {
    sequences.push_back(mark_at(mark.depth, mark.id));
    if (mark.is_gone) sequences.back().set("gone", true);
  }
  if (!sequences.empty()) out.set("sequences", std::move(sequences));
  if (context.replaced) {
    Value::Array replaced;
    for (const auto& [id, is_outdated] : *context.replaced) {
      replaced.push_back(Value::object({{"client", id.client}, {"clock", id.clock}}));
      if (is_outdated) replaced.back().set("outdated", true);
    }
    out.set("replaced", std::move(replaced));
  }
  if (context.is_outdated_move) out.set("outdated_move", true);
  if (context.must_replace) out.set("replaces", true);
  if (context.is_move_source) out.set("move_source", true);
  if (!context.group.empty()) out.set("group", context.group);
  if (context.part) out.set("part", *context.part);
  return out.members().empty() ? Value() : out;
}

Write::Write(Change change)
    : Change(std::move(change)), notes(read_context(std::exchange(context, Value()))) {}

Change Write::to_change() && {
  context = write_context(std::move(notes));
  return std::move(static_cast<Change&>(*this));
}

Writes to_writes(Changes changes) {
  Writes writes;
  writes.reserve(changes.size());
  for (Change& change : changes) writes.emplace_back(std::move(change));
  return writes;
}

Changes to_changes(Writes writes) {
  Changes changes;
  changes.reserve(writes.size());
  for (Write& write : writes) changes.push_back(std::move(write).to_change());
  return changes;
}

}  // namespace syncline::object
