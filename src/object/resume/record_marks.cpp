#include "object/resume/record_marks.hpp"

#include <algorithm>

#include "content/typed_form.hpp"
#include "object/records.hpp"

namespace syncline::object {
namespace {

void prepend_mark(Write& change, const RecordMark& mark) {
  change.notes.records.insert(change.notes.records.begin(), mark);
}

}  // namespace

void RecordMarker::mark(std::span<Write> changes, crdt::SharedType& record, std::size_t depth,
                        bool is_gone) {
  const bool is_element = record.parent()->kind() == crdt::TypeKind::kArray;
  if (changes.empty() || (!is_element && !is_gone)) return;
  RecordMark mark{.depth = depth, .id = record.id(), .is_gone = is_gone};
  if (is_element) mark.outline = outline_of(&record);
  if (is_element && key_member_of(&record)) identify(mark, &record, record.parent());
  for (Write& change : changes.subspan(1)) prepend_mark(change, mark);
  // An element without a key may only have moved, so putting it back could double it.
  if (is_gone && (!is_element || mark.lookup)) add_content(mark, record);
  prepend_mark(changes.front(), mark);
}

void RecordMarker::mark_removed_member(std::span<Write> changes, const crdt::SharedType& member,
                                       std::size_t depth) {
  const RecordMark mark{.depth = depth, .id = member.id(), .is_gone = true};
  for (Write& change : changes)
    if (std::ranges::none_of(change.notes.records, &RecordMark::is_gone))
      prepend_mark(change, mark);
}

Change RecordMarker::removal_of(const ListedElement& element, crdt::ID id) {
  Write change(change_at(element.list->path(), Change::Type::kSplice));
  change.index = element.index;
  change.removed = Value::Array(1, to_json(element.value));
  change.inserted = Value::array();
  std::size_t depth = change.path.size();
  RecordMark own{.depth = depth + 1, .id = id};
  identify(own, element.value, element.list);
  prepend_mark(change, own);
  for (crdt::SharedType* type = element.list; depth > 0; type = type->parent())
    mark({&change, 1}, *type, depth--, false);
  return std::move(change).to_change();
}

void RecordMarker::identify(RecordMark& mark, const crdt::Element& element,
                            const crdt::SharedType* list) {
  if (const auto key = key_member_of(element)) mark.key = key->second;
  const std::string identity = identity_of(element);
  const std::span<const ListedElement> namesakes = index().find(identity);
  if (std::ranges::count(namesakes, list, &ListedElement::list) != 1) return;
  mark.lookup = {identity, member_names_of(element), namesakes.size() - 1};
}

void RecordMarker::add_content(RecordMark& mark, crdt::SharedType& record) {
  const ElementIndex inner(record);
  std::vector<std::string> holds;
  for (const auto& [identity, elements] : inner.all())
    if (key_member_of(elements.front().value) && index().find(identity).size() == 1)
      holds.emplace_back(identity);
  mark.content = {record.to_json(), content::to_typed(&record), std::move(holds)};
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

Result<std::vector<content::SourceAt>> sources_of(const Value& typed) {
  SYNCLINE_TRY_ASSIGN(node, content::read_typed(typed, {.lenient = true}));
  return std::vector<content::SourceAt>{
      {{}, std::make_shared<content::Source>(content::Source{std::move(node)})}};
}

bool is_same_target(const Write& a, const Write& b) {
  if (a.root != b.root) return false;
  if (a.notes.records.empty() || b.notes.records.empty()) return a.path == b.path;
  const auto below_record = [](const Write& change) {
    return std::span(change.path).subspan(change.notes.records.back().depth);
  };
  return a.notes.records.back().id == b.notes.records.back().id &&
         std::ranges::equal(below_record(a), below_record(b));
}

}  // namespace syncline::object
