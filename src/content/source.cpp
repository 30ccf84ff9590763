#include "content/source.hpp"

#include <algorithm>
#include <utility>

#include "content/move_log.hpp"
#include "content/record_match.hpp"
#include "content/rich_values.hpp"
#include "content/writer.hpp"
#include "crdt/inspect.hpp"

namespace syncline::content {
namespace {

std::optional<std::string> key_text(std::string_view name, const Value* value) {
  if (value == nullptr || (!value->is_string() && !value->is_number())) return std::nullopt;
  return std::string(name) + ":" + value->to_json();
}

}  // namespace

SharedSource read_source(const Element& stored, std::optional<ID> element, const MoveLog* log) {
  Result<ContentNode> content = read_content(stored);
  if (!content.ok()) return nullptr;
  Source source{.content = *std::move(content)};
  if (element && log != nullptr) {
    source.element = element;
    if (SharedType* const type = type_in(stored)) source.parts = parts_of(*type);
    source.log = log;
    source.edit = log->edit();
  }
  return std::make_shared<const Source>(std::move(source));
}

SharedSource part_of(const Source& source, const Path& path) {
  const ContentNode* node = &source.content;
  for (const Step& step : path) {
    if (const auto* const index = std::get_if<std::size_t>(&step)) {
      if (*index >= node->children.size()) return nullptr;
      node = &node->children[*index];
      continue;
    }
    const auto entry =
        std::ranges::find(node->entries, std::get<std::string>(step), &ContentNode::key);
    if (entry == node->entries.end()) return nullptr;
    node = &*entry;
  }
  return std::make_shared<const Source>(Source{.content = *node});
}

std::vector<ID> parts_of(SharedType& type) {
  std::vector<ID> parts;
  const auto add_parts = [&parts](SharedType& holder) {
    std::vector<std::string> keys = Map(holder).keys();
    std::ranges::sort(keys);
    for (const std::string& key : keys) parts.push_back(*Map(holder).entry_id(key));
    if (!is_text(holder.kind())) std::ranges::copy(element_ids(holder), std::back_inserter(parts));
  };
  add_parts(type);
  for (std::size_t i = 0; i < parts.size(); ++i)
    if (SharedType* const inner = crdt::live_type_at(type.doc(), parts[i])) add_parts(*inner);
  return parts;
}

std::optional<RecordKey> RecordKey::of(const Value& json) {
  if (!json.is_object()) return std::nullopt;
  for (const std::string_view name : kKeyMembers) {
    std::optional<std::string> key = key_text(name, json.find(name));
    if (!key) continue;
    RecordKey record{*std::move(key), {}};
    for (const auto& [member, value] : json.members()) record.names.push_back(member);
    std::ranges::sort(record.names);
    return record;
  }
  return std::nullopt;
}

std::optional<RecordKey> RecordKey::of(const Element& stored) {
  if (const auto* const plain = std::get_if<Value>(&stored)) return of(*plain);
  if (!is_type(stored, TypeKind::kMap)) return std::nullopt;
  const Map map(*type_in(stored));
  for (const std::string_view name : kKeyMembers) {
    const std::optional<Element> member = map.get(name);
    std::optional<std::string> key =
        key_text(name, member ? std::get_if<Value>(&*member) : nullptr);
    if (!key) continue;
    RecordKey record{*std::move(key), map.keys()};
    std::ranges::sort(record.names);
    return record;
  }
  return std::nullopt;
}

bool RecordKey::fits(const RecordKey& inserted) const {
  return std::ranges::includes(inserted.names, names) ||
         (inserted.names.size() > 1 && std::ranges::includes(names, inserted.names));
}

}  // namespace syncline::content
