#include "object/resume/record_marks.hpp"

#include <algorithm>

#include "content/typed_form.hpp"
#include "object/records.hpp"

namespace syncline::object {
namespace {

constexpr const char* kRecords = "records";

Value mark_at(crdt::ID id, std::size_t depth) {
  return Value::object({{"depth", depth}, {"client", id.client}, {"clock", id.clock}});
}

void prepend_mark(Change& change, const Value& mark) {
  Value::Array marks(1, mark);
  std::ranges::copy(marks_of(change), std::back_inserter(marks));
  set_context(change, kRecords, std::move(marks));
}

}  // namespace

void RecordMarker::mark(std::span<Change> changes, crdt::SharedType& record, std::size_t depth,
                        bool is_gone) {
  const bool is_element = record.parent()->kind() == crdt::TypeKind::kArray;
  if (changes.empty() || (!is_element && !is_gone)) return;
  Value mark = mark_at(record.id(), depth);
  if (is_element) mark.set("outline", outline_of(&record));
  if (is_element && key_member_of(&record)) identify(mark, &record, record.parent());
  if (is_gone) mark.set("gone", true);
  for (Change& change : changes.subspan(1)) prepend_mark(change, mark);
  // An element without a key may only have moved, so putting it back could double it.
  if (is_gone && (!is_element || mark.find("identity") != nullptr)) add_content(mark, record);
  prepend_mark(changes.front(), mark);
}

void RecordMarker::mark_removed_member(std::span<Change> changes, const crdt::SharedType& member,
                                       std::size_t depth) {
  Value mark = mark_at(member.id(), depth);
  mark.set("gone", true);
  const auto is_gone = [](const Value& inner) { return inner.find("gone") != nullptr; };
  for (Change& change : changes)
    if (std::ranges::none_of(marks_of(change), is_gone)) prepend_mark(change, mark);
}

Change RecordMarker::removal_of(const ListedElement& element, crdt::ID id) {
  Change change = change_at(element.list->path(), Change::Type::kSplice);
  change.index = element.index;
  change.removed = Value::Array(1, to_json(element.value));
  change.inserted = Value::array();
  std::size_t depth = change.path.size();
  Value own = mark_at(id, depth + 1);
  identify(own, element.value, element.list);
  prepend_mark(change, own);
  for (crdt::SharedType* type = element.list; depth > 0; type = type->parent())
    mark({&change, 1}, *type, depth--, false);
  return change;
}

void RecordMarker::identify(Value& mark, const crdt::Element& element,
                            const crdt::SharedType* list) {
  if (const auto key = key_member_of(element)) mark.set("key", key->second);
  const std::string identity = identity_of(element);
  const std::span<const ListedElement> namesakes = index().find(identity);
  if (std::ranges::count(namesakes, list, &ListedElement::list) != 1) return;
  mark.set("identity", identity);
  mark.set("names", member_names_of(element));
  mark.set("others", namesakes.size() - 1);
}

void RecordMarker::add_content(Value& mark, crdt::SharedType& record) {
  const ElementIndex inner(record);
  Value::Array holds;
  for (const auto& [identity, elements] : inner.all())
    if (key_member_of(elements.front().value) && index().find(identity).size() == 1)
      holds.emplace_back(identity);
  mark.set("holds", std::move(holds));
  mark.set("value", record.to_json());
  mark.set("content", content::to_typed(&record));
}

std::span<const Value> marks_of(const Change& change) {
  const Value* const marks = change.context.find(kRecords);
  return marks != nullptr && marks->is_array() ? std::span(marks->items())
                                               : std::span<const Value>();
}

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

Result<std::vector<content::SourceAt>> sources_of(const Value* typed) {
  std::vector<content::SourceAt> sources;
  if (typed == nullptr) return sources;
  SYNCLINE_TRY_ASSIGN(node, content::read_typed(*typed, {.lenient = true}));
  sources.push_back({{}, std::make_shared<content::Source>(content::Source{std::move(node)})});
  return sources;
}

void set_context(Change& change, const char* name, Value value) {
  if (!change.context.is_object()) change.context = Value::object();
  change.context.set(name, std::move(value));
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

}  // namespace syncline::object
