#include "content/stored_kind.hpp"

#include <algorithm>
#include <map>

#include "content/baseline.hpp"
#include "content/errors.hpp"
#include "content/record_match.hpp"
#include "content/tuning.hpp"
#include "content/typed_form.hpp"
#include "encoding/members.hpp"
#include "encoding/utf16.hpp"

namespace syncline::content {
namespace {

bool is_xml_type(const Element& element) {
  return is_type(element, TypeKind::kXmlFragment) || is_type(element, TypeKind::kXmlElement);
}

/// Whether the JSON form of `model` has the kind of `json`, which is a string or a container.
bool is_model_for(const Element& model, const Value& json) {
  if (const auto* plain = std::get_if<Value>(&model)) return plain->kind() == json.kind();
  if (json.is_object()) return is_type(model, TypeKind::kMap);
  if (json.is_array()) return is_type(model, TypeKind::kArray);
  return is_type(model, TypeKind::kText) || is_type(model, TypeKind::kXmlText) ||
         is_xml_type(model);
}

bool has_one_kind(const Value& json) {
  return !json.is_string() && !json.is_object() && !json.is_array();
}

/// Collects the models for one value.
class Models {
 public:
  explicit Models(const Value& json) : json_(json), complete_(has_one_kind(json)) {}

  void add(std::optional<Element> candidate) {
    if (complete_ || !candidate || !is_model_for(*candidate, json_)) return;
    // A shared container may lack a member or elements that another one shows.
    complete_ = json_.is_string() || type_in(*candidate) == nullptr ||
                found_.size() + 1 == tuning::kModelsMax;
    found_.push_back(*std::move(candidate));
  }
  void add_members(std::span<const Element> maps, const std::string& key) {
    for (const Element& map : maps)
      if (!complete_ && is_type(map, TypeKind::kMap)) add(Map(*type_in(map)).get(key));
  }
  /// Adds the elements around `index`, nearest first.
  void add_elements(const Array& list, std::size_t index) {
    for (std::size_t step = 0; step < tuning::kModelsMax && !complete_; ++step) {
      if (step < index) add(list.get(index - step - 1));
      if (index + step < list.size()) add(list.get(index + step));
    }
  }
  void add_elements(std::span<const Element> lists) {
    for (const Element& list : lists)
      if (empty() && is_type(list, TypeKind::kArray)) add_elements(Array(*type_in(list)), 0);
  }

  bool empty() const { return found_.empty(); }
  std::vector<Element> take() && { return std::move(found_); }

 private:
  const Value& json_;
  bool complete_;
  std::vector<Element> found_;
};

/// Returns the maps or lists that have the place of `type` in the neighbours of its record.
std::vector<Element> cousins_of(const SharedType& type) {
  const Path path = type.path();
  const SharedType* record = &type;
  std::size_t depth = path.size();
  for (; depth > 0 && std::holds_alternative<std::string>(path[depth - 1]); --depth)
    record = record->parent();
  if (depth == 0 || record->parent()->kind() != TypeKind::kArray) return {};
  const Value like = record->kind() == TypeKind::kMap ? Value::object() : Value::array();
  Models neighbours(like);
  neighbours.add_elements(Array(*record->parent()), std::get<std::size_t>(path[depth - 1]));
  std::vector<Element> cousins = std::move(neighbours).take();
  for (; depth < path.size(); ++depth) {
    std::vector<Element> members;
    for (const Element& map : cousins)
      if (is_type(map, TypeKind::kMap))
        if (auto member = Map(*type_in(map)).get(std::get<std::string>(path[depth])))
          members.push_back(*std::move(member));
    cousins = std::move(members);
  }
  return cousins;
}

Result<Input> stored_string(const std::string& string, const SharedType& model, const Path& at) {
  NewType made;
  made.kind = model.kind();
  if (made.kind == TypeKind::kText || made.kind == TypeKind::kXmlText) {
    made.text = string;
  } else if (!string.empty() || made.kind != TypeKind::kXmlFragment) {
    return invalid_at(at, "XML is stored here, and a string cannot say it: use the typed form");
  }
  return Input(std::move(made));
}

Result<Input> stored_map(const Value& json, std::span<const Element> maps, Path& at,
                         TypedForms typed_forms) {
  NewType made;
  for (const auto& [name, member] : json.members()) {
    if (has_one_kind(member)) {
      made.entries.emplace_back(name, member);
      continue;
    }
    Models models(member);
    models.add_members(maps, name);
    const PathScope scope(at, {name});
    SYNCLINE_TRY_ASSIGN(input, stored_like(member, std::move(models).take(), at, typed_forms));
    made.entries.emplace_back(name, std::move(input));
  }
  return Input(std::move(made));
}

Result<Input> stored_list(const Value& json, std::span<const Element> lists, Path& at,
                          TypedForms typed_forms) {
  NewType made;
  made.kind = TypeKind::kArray;
  made.values.reserve(json.items().size());
  std::map<Value::Kind, std::vector<Element>> models_by_kind;
  for (const Value& item : json.items()) {
    const auto [found, is_first] = models_by_kind.try_emplace(item.kind());
    if (is_first) {
      Models models(item);
      models.add_elements(lists);
      found->second = std::move(models).take();
    }
    const PathScope scope(at, {made.values.size()});
    SYNCLINE_TRY_ASSIGN(input, stored_like(item, found->second, at, typed_forms));
    made.values.push_back(std::move(input));
  }
  return Input(std::move(made));
}

}  // namespace

bool names_kind(const Value& json, TypedForms typed_forms) {
  return typed_forms == TypedForms::kKinds && is_typed_form(json);
}

Result<void> check_plain(const Value& json, const Value* model, Path& at, TypedForms typed_forms) {
  if (typed_forms == TypedForms::kData) return {};
  const bool is_data = model != nullptr && model->find(kTypeMember) != nullptr;
  if (!is_data && is_typed_form(json))
    return invalid_at(at, "a plain value cannot contain a typed form: replace the whole value");
  if (json.is_object()) {
    // Looking up each member of a large object would take quadratic time.
    const bool aligned = model != nullptr && model->is_object();
    for (std::size_t i = 0; i < json.members().size(); ++i) {
      const auto& [name, member] = json.members()[i];
      if (!member.is_object() && !member.is_array()) continue;
      const bool in_place =
          aligned && i < model->members().size() && model->members()[i].first == name;
      const PathScope scope(at, {name});
      SYNCLINE_TRY(
          check_plain(member, in_place ? &model->members()[i].second : nullptr, at, typed_forms));
    }
  }
  const bool has_items = model != nullptr && model->is_array() && !model->items().empty();
  for (std::size_t i = 0; json.is_array() && i < json.items().size(); ++i) {
    const Value* const item =
        has_items ? &model->items()[std::min(i, model->items().size() - 1)] : nullptr;
    const PathScope scope(at, {i});
    SYNCLINE_TRY(check_plain(json.items()[i], item, at, typed_forms));
  }
  return {};
}

Result<Input> stored_like(const Value& json, std::span<const Element> models, Path& at,
                          TypedForms typed_forms) {
  if (has_one_kind(json)) return Input(json);
  const auto model =
      std::ranges::find_if(models, [&](const Element& one) { return is_model_for(one, json); });
  const bool has_model = model != models.end();
  if (names_kind(json, typed_forms) && !(has_model && has_type_member(*model))) {
    const Value* const wrapped = json[kTypeMember] == "value" ? json.find("value") : nullptr;
    const bool in_list = !at.empty() && std::holds_alternative<std::size_t>(at.back());
    if (in_list && wrapped != nullptr &&
        (wrapped->is_undefined() || wrapped->kind() == Value::Kind::kBigInt))
      return invalid_at(at, "a list cannot contain undefined or a BigInt");
    return from_typed(json, {.path = at});
  }
  if (const auto* plain = has_model ? std::get_if<Value>(&*model) : nullptr) {
    // Only shared containers can hold the shared type that it asks for.
    if (check_plain(json, plain, at, typed_forms).ok()) return Input(json);
    models = {};
  }
  if (json.is_object()) return stored_map(json, models, at, typed_forms);
  if (json.is_array()) return stored_list(json, models, at, typed_forms);
  return has_model ? stored_string(json.string(), *type_in(*model), at) : Input(json);
}

std::vector<Element> models_in(const Array& list, std::size_t index, const Value& json) {
  Models models(json);
  models.add_elements(list, index);
  if (list.size() == 0 && !has_one_kind(json)) models.add_elements(cousins_of(list.type()));
  return std::move(models).take();
}

std::vector<Element> models_in(const Map& map, const std::string& key, const Value& json) {
  const bool is_tree = map.type().parent() == nullptr && map.type().root_name() == "data";
  if (is_tree || (!json.is_object() && !json.is_array())) return {};
  Models models(json);
  models.add_members(cousins_of(map.type()), key);
  if (!models.empty()) return std::move(models).take();
  std::vector<Element> members = first_members(map, tuning::kPlainSiblings);
  const auto is_plain_container = [](const Element& one) {
    const auto* plain = std::get_if<Value>(&one);
    return plain != nullptr && (plain->is_object() || plain->is_array());
  };
  const auto is_map = [](const Element& one) { return is_type(one, TypeKind::kMap); };
  if (std::ranges::all_of(members, is_map)) return members;
  if (!std::ranges::all_of(members, is_plain_container)) return {};
  return {json.is_object() ? Value::object() : Value::array()};
}

Value wire_value(const Value& value) {
  if (value.is_string()) return encoding::to_wire_utf8(value.string());
  if (value.is_array()) {
    Value::Array items;
    items.reserve(value.items().size());
    for (const Value& item : value.items()) items.push_back(wire_value(item));
    return items;
  }
  if (!value.is_object()) return value;
  Value::Object members;
  members.reserve(value.members().size());
  for (const auto& [key, member] : value.members())
    members.emplace_back(encoding::to_wire_utf8(key), wire_value(member));
  encoding::unite_members(members);
  return members;
}

Result<void> fill_map(Map map, const Value& initial, TypedForms typed_forms) {
  for (const auto& [name, member] : wire_value(initial).members()) {
    Path at{name};
    SYNCLINE_TRY_ASSIGN(input, stored_like(member, {}, at, typed_forms));
    map.set(name, std::move(input));
  }
  return {};
}

bool has_type_member(const Element& element) {
  if (const auto* plain = std::get_if<Value>(&element)) return plain->find(kTypeMember) != nullptr;
  return is_type(element, TypeKind::kMap) && Map(*type_in(element)).has(kTypeMember);
}

bool shows(const Element& element, const Value& json, Likeness likeness) {
  if (const auto* plain = std::get_if<Value>(&element)) return values_alike(*plain, json, likeness);
  if (is_type(element, TypeKind::kMap)) {
    const Map map(*type_in(element));
    if (!json.is_object() || map.size() != json.members().size()) return false;
    return std::ranges::all_of(json.members(), [&](const Value::Member& member) {
      const std::optional<Element> stored = map.get(member.first);
      return stored && shows(*stored, member.second, likeness);
    });
  }
  if (is_type(element, TypeKind::kArray)) {
    const Array list(*type_in(element));
    return json.is_array() && list.size() == json.items().size() &&
           std::ranges::equal(
               list.elements(), json.items(),
               [&](const Element& one, const Value& item) { return shows(one, item, likeness); });
  }
  return to_json(element) == json;
}

Value overlay(const Value& old, const Value& json, const Shape& shape, Likeness likeness) {
  if (shape.round_trip != nullptr && shape.round_trip(old) == json) return old;
  if (shape.kind == Shape::Kind::kValue && likeness == Likeness::kExact) return json;
  if (old.is_array() && json.is_array()) {
    const Value seen = project(old, shape);
    Value::Array items;
    for (const Pairing pairing : match_records(listed(seen.items()), listed(json.items()))) {
      const Value& item = json.items()[items.size()];
      const bool is_new =
          pairing.kind == Pairing::Kind::kNew || has_other_key(old.items()[pairing.from], item);
      items.push_back(is_new ? item
                             : overlay(old.items()[pairing.from], item, shape.element(), likeness));
    }
    return items;
  }
  if (!old.is_object() || !json.is_object()) return values_alike(old, json, likeness) ? old : json;
  std::map<std::string_view, const Value*> unwritten;
  for (const auto& [name, member] : old.members()) unwritten.emplace(name, &member);
  Value::Object members;
  for (const auto& [name, member] : json.members()) {
    const auto found = unwritten.extract(name);
    members.emplace_back(
        name,
        found.empty() ? member : overlay(*found.mapped(), member, *shape.member(name), likeness));
  }
  for (const auto& [name, member] : unwritten)
    if (is_unseen(name, member, shape, likeness)) members.emplace_back(name, *member);
  return members;
}

Value overlay_changes(const Value& old, const Value* base, const Value& json, const Shape& shape,
                      Likeness likeness) {
  if (base == nullptr) return overlay(old, json, shape, likeness);
  return overlay(old, merge_values(project(*base, shape), json, project(old, shape)), shape,
                 likeness);
}

bool is_unseen(std::string_view name, const Value* plain, const Shape& shape, Likeness likeness) {
  if (shape.kind == Shape::Kind::kStruct)
    return shape.member(name) == nullptr || (plain != nullptr && plain->is_null());
  return plain != nullptr && is_blank(*plain, likeness);
}

Value project(Value json, const Shape& shape) {
  if (shape.round_trip != nullptr) return shape.round_trip(json);
  if (shape.kind != Shape::Kind::kStruct && shape.elements == nullptr && shape.members.empty())
    return json;
  if (json.is_array())
    for (Value& item : json.items()) item = project(std::move(item), shape.element());
  if (!json.is_object()) return json;
  std::erase_if(json.members(), [&](const Value::Member& member) {
    return shape.kind == Shape::Kind::kStruct &&
           (shape.member(member.first) == nullptr || member.second.is_null());
  });
  for (auto& [name, member] : json.members())
    member = project(std::move(member), *shape.member(name));
  for (const Shape::Member& member : shape.members)
    if (member.fallback != nullptr && json.find(member.name) == nullptr)
      json.set(member.name, member.fallback());
  return json;
}

}  // namespace syncline::content
