#include "object/record_marks.hpp"

#include <algorithm>
#include <span>

#include "content/record_match.hpp"
#include "crdt/inspect.hpp"

namespace syncline::object {
namespace {

constexpr const char* kRecords = "records";

std::span<const Value> marks_of(const Change& change) {
  const Value* const marks = change.context.find(kRecords);
  return marks != nullptr && marks->is_array() ? std::span(marks->items())
                                               : std::span<const Value>();
}

/// Returns what recognises an element without its ID: a map's scalars and texts, or else its JSON.
Value outline_of(const crdt::Element& element) {
  if (!content::is_type(element, crdt::TypeKind::kMap)) return to_json(element);
  const crdt::Map map(*content::type_in(element));
  Value::Object members;
  for (std::string& key : map.keys()) {
    const crdt::Element member = *map.get(key);
    if (content::type_in(member) == nullptr || content::is_type(member, crdt::TypeKind::kText))
      members.emplace_back(std::move(key), to_json(member));
  }
  return members;
}

/// Returns the index of a marked element, which was `recorded`.
std::optional<std::size_t> index_in(crdt::SharedType& list, const Value& mark,
                                    std::size_t recorded) {
  const crdt::Doc& doc = list.doc();
  const crdt::ID id{mark["client"].as<crdt::ClientId>(), mark["clock"].as<crdt::Clock>()};
  if (const crdt::SharedType* const record = crdt::live_type_at(doc, id);
      record != nullptr && record->parent() == &list)
    return std::get<std::size_t>(record->path().back());
  if (const auto unit = crdt::unit_at(doc, id); unit && unit->deleted && !unit->is_gc())
    return std::nullopt;
  // It has another ID: the object was compacted, or the element's insertion was reapplied too.
  const crdt::Array elements(list);
  const Value& was = mark["outline"];
  if (recorded < elements.size() && outline_of(elements.get(recorded)) == was) return recorded;
  std::vector<Value> outlines;
  for (const crdt::Element& element : elements.elements()) outlines.push_back(outline_of(element));
  const content::Pairing pairing =
      content::match_records(content::listed(outlines), content::listed({&was, 1})).front();
  return pairing.is_same() ? std::optional(pairing.from) : std::nullopt;
}

}  // namespace

Value mark_record(crdt::SharedType& record, std::size_t depth) {
  return Value::object({{"depth", depth},
                        {"client", record.id().client},
                        {"clock", record.id().clock},
                        {"outline", outline_of(&record)}});
}

void add_record_mark(Change& change, const Value& mark) {
  Value::Array marks(1, mark);
  std::ranges::copy(marks_of(change), std::back_inserter(marks));
  if (!change.context.is_object()) change.context = Value::object();
  change.context.set(kRecords, std::move(marks));
}

bool is_same_target(const Change& a, const Change& b) {
  if (a.root != b.root) return false;
  if (marks_of(a).empty() || marks_of(b).empty()) return a.path == b.path;
  const Value& ours = marks_of(a).back();
  const Value& theirs = marks_of(b).back();
  const auto below_record = [](const Change& change, const Value& mark) {
    return std::span(change.path).subspan(mark["depth"].as<std::size_t>());
  };
  return ours["client"] == theirs["client"] && ours["clock"] == theirs["clock"] &&
         std::ranges::equal(below_record(a, ours), below_record(b, theirs));
}

Result<Path> path_now(const Change& change, const content::Tree& tree) try {
  Path path = change.path;
  for (const Value& mark : marks_of(change)) {
    const auto depth = mark["depth"].as<std::size_t>();
    auto* const recorded =
        depth > 0 && depth <= path.size() ? std::get_if<std::size_t>(&path[depth - 1]) : nullptr;
    if (recorded == nullptr) continue;
    const content::Found found =
        tree.find({path.begin(), path.begin() + static_cast<std::ptrdiff_t>(depth - 1)});
    crdt::SharedType* const list = found.found() ? found.type(crdt::TypeKind::kArray) : nullptr;
    const std::optional<std::size_t> index =
        list != nullptr ? index_in(*list, mark, *recorded) : std::nullopt;
    if (!index)
      return Error(Code::kNotFound, "the edit cannot be reapplied: the record of " +
                                        to_pointer(change.path) + " was removed");
    *recorded = *index;
  }
  return path;
} catch (const Error& error) {  // The marks come from a data file.
  return error;
}

}  // namespace syncline::object
