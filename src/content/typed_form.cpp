#include "content/typed_form.hpp"

#include "content/errors.hpp"
#include "content/rich_values.hpp"
#include "content/tuning.hpp"

namespace syncline::content {
namespace {

bool has_name(TypeKind kind) { return kind == TypeKind::kXmlElement || kind == TypeKind::kXmlHook; }

/// The name of a kind, and the members that hold its entries and its elements.
struct KindNames {
  TypeKind kind;
  const char* name;
  const char* entries;
  const char* elements;

  bool has(std::string_view member) const {
    return member == kTypeMember || member == entries || member == elements || member == "delta" ||
           (member == "name" && has_name(kind)) || (member == "text" && is_text(kind));
  }
};
constexpr std::array<KindNames, 7> kKindNames{{
    {TypeKind::kArray, "array", "attributes", "values"},
    {TypeKind::kMap, "map", "entries", "values"},
    {TypeKind::kText, "text", "attributes", "delta"},
    {TypeKind::kXmlElement, "xml-element", "attributes", "children"},
    {TypeKind::kXmlFragment, "xml-fragment", "attributes", "children"},
    {TypeKind::kXmlHook, "xml-hook", "entries", "values"},
    {TypeKind::kXmlText, "xml-text", "attributes", "delta"},
}};

bool needs_delta(const ContentNode& child) {
  return child.kind == ContentNode::Kind::kCharacters || child.kind == ContentNode::Kind::kEmbed ||
         !child.formats.is_null();
}

Value insert_of(const ContentNode& child) {
  if (child.kind == ContentNode::Kind::kCharacters) return child.text;
  if (child.kind != ContentNode::Kind::kValue) return to_typed(child);
  return Value::object({{kTypeMember, "item"}, {"value", child.value}});
}

class TypedReader {
 public:
  explicit TypedReader(TypedOptions options)
      : lenient_(options.lenient), path_(std::move(options.path)) {}

  Result<ContentNode> read(const Value& json) { return read_element(json, 0); }

  Result<void> read_delta(const Value& json, ContentNode& parent, std::size_t depth) {
    if (const Value* const operations = json.find("ops")) {
      SYNCLINE_TRY(check_known(json, {"ops"}));
      const PathScope scope(path_, {"ops"});
      return read_inserts(*operations, parent, depth);
    }
    return read_inserts(json, parent, depth);
  }

 private:
  Result<void> check_known(const Value& json, std::initializer_list<std::string_view> known) const {
    return lenient_ ? Result<void>() : check_members(json, path_, known);
  }

  Result<void> read_inserts(const Value& json, ContentNode& parent, std::size_t depth) {
    if (!json.is_array()) return expected_at(path_, "an array of inserts", json);
    for (std::size_t i = 0; i < json.items().size(); ++i) {
      const PathScope scope(path_, {i});
      SYNCLINE_TRY_ASSIGN(child, read_operation(json.items()[i], depth));
      parent.append(std::move(child));
    }
    return {};
  }

  Result<ContentNode> read_operation(const Value& json, std::size_t depth) {
    if (json.find("retain") != nullptr || json.find("delete") != nullptr)
      return invalid_at(path_, "a document has only inserts: send all of it, not a change");
    const Value* const insert = json.find("insert");
    if (insert == nullptr || insert->is_null())
      return expected_at(path_, "an object with an \"insert\"", json);
    SYNCLINE_TRY(check_known(json, {"insert", "attributes"}));
    Value::Object formats;
    if (const Value* const given = json.find("attributes"); given != nullptr && !given->is_null()) {
      if (!given->is_object()) return expected_at(path_, "an object as \"attributes\"", *given);
      for (const Value::Member& format : given->members())
        if (!format.second.is_null() && !format.second.is_undefined()) formats.push_back(format);
    }
    const PathScope scope(path_, {"insert"});
    SYNCLINE_TRY_ASSIGN(child, read_insert(*insert, depth));
    if (!formats.empty()) child.formats = std::move(formats);
    return std::move(child);
  }

  Result<ContentNode> read_insert(const Value& json, std::size_t depth) {
    if (json.is_string())
      return ContentNode{.kind = ContentNode::Kind::kCharacters, .text = json.string()};
    SYNCLINE_TRY_ASSIGN(child, read_element(json, depth));
    const Value* const type = json.find(kTypeMember);
    if (child.kind == ContentNode::Kind::kValue && (type == nullptr || *type != "item"))
      child.kind = ContentNode::Kind::kEmbed;
    return std::move(child);
  }

  Result<ContentNode> read_element(const Value& json, std::size_t depth) {
    const Value* const type = json.find(kTypeMember);
    if (type == nullptr) return ContentNode{.kind = ContentNode::Kind::kValue, .value = json};
    if (*type == "value" || *type == "item") {
      SYNCLINE_TRY(check_known(json, {kTypeMember, "value"}));
      if (json.find("value") == nullptr) return expected_at(path_, "a \"value\"", json);
      return ContentNode{.kind = ContentNode::Kind::kValue, .value = json["value"]};
    }
    if (*type == "doc") return read_subdocument(json);
    for (const KindNames& names : kKindNames)
      if (*type == names.name) return read_type(json, names, depth + 1);
    return expected_at(path_, "a shared type's name as \"$type\"", *type);
  }

  Result<ContentNode> read_subdocument(const Value& json) const {
    if (!lenient_) return invalid_at(path_, "only a Yjs client can write a subdocument");
    const Value* const guid = json.find("guid");
    const Value* const options = json.find("options");
    if (guid == nullptr || !guid->is_string() || options == nullptr)
      return expected_at(path_, "a \"guid\" and \"options\"", json);
    return ContentNode{
        .kind = ContentNode::Kind::kSubdoc, .text = guid->string(), .value = *options};
  }

  Result<ContentNode> read_type(const Value& json, const KindNames& names, std::size_t depth) {
    if (depth > tuning::kNodeDepthMax) return nested_too_deep(to_pointer(path_));
    ContentNode node{.type = names.kind};
    for (const auto& [member, value] : json.members()) {
      const PathScope scope(path_, {member});
      if (member == "name" && has_name(names.kind) && value.is_string()) {
        node.text = value.string();
      } else if (member == "text" && is_text(names.kind) && value.is_string()) {
        node.append({.kind = ContentNode::Kind::kCharacters, .text = value.string()});
      } else if (member == "delta") {
        SYNCLINE_TRY(read_delta(value, node, depth));
      } else if (member == names.elements && value.is_array()) {
        SYNCLINE_TRY(read_elements(value, node, depth));
      } else if (member == names.entries && value.is_object()) {
        SYNCLINE_TRY(read_entries(value, node, depth));
      } else if (member != kTypeMember && (!lenient_ || names.has(member))) {
        return invalid_at(path_, "this member does not belong in a " + std::string(names.name) +
                                     ", or has the wrong type");
      }
    }
    if (has_name(names.kind) && json.find("name") == nullptr)
      return expected_at(path_, "a \"name\"", json);
    return node;
  }

  Result<void> read_elements(const Value& json, ContentNode& parent, std::size_t depth) {
    for (std::size_t i = 0; i < json.items().size(); ++i) {
      const PathScope scope(path_, {i});
      SYNCLINE_TRY_ASSIGN(child, read_element(json.items()[i], depth));
      parent.append(std::move(child));
    }
    return {};
  }

  Result<void> read_entries(const Value& json, ContentNode& parent, std::size_t depth) {
    for (const auto& [key, value] : json.members()) {
      const PathScope scope(path_, {key});
      SYNCLINE_TRY_ASSIGN(entry, read_element(value, depth));
      entry.key = key;
      parent.entries.push_back(std::move(entry));
    }
    return {};
  }

  const bool lenient_;
  Path path_;
};

Result<Input> to_input(const ContentNode& node);

Result<TextOp> to_operation(const ContentNode& child) {
  SYNCLINE_TRY_ASSIGN(formats, checked_attributes(child.formats));
  if (child.kind == ContentNode::Kind::kType) {
    SYNCLINE_TRY_ASSIGN(type, to_input(child));
    return TextOp::inserted(std::move(type), std::move(formats));
  }
  const bool embeddable = child.kind == ContentNode::Kind::kEmbed && !child.value.is_string();
  if (child.kind != ContentNode::Kind::kCharacters && !embeddable)
    return Error(Code::kSchema,
                 "a text cannot embed " + encoding::write_json_short(to_typed(child)));
  SYNCLINE_TRY_ASSIGN(checked,
                      checked_delta({{.insert = embeddable ? child.value : Value(child.text)}}));
  if (checked.empty()) return Error(Code::kSchema, "a text cannot embed null");
  return TextOp::inserted(std::move(checked.front().insert), std::move(formats));
}

Result<Input> to_input(const ContentNode& node) {
  if (node.kind == ContentNode::Kind::kSubdoc)
    return Input(Subdoc{.guid = node.text, .options = node.value});
  if (node.kind != ContentNode::Kind::kType) return Input(node.value);
  NewType made;
  made.kind = node.type;
  made.name = encoding::to_wire_utf8(node.text);
  for (const ContentNode& entry : node.entries) {
    SYNCLINE_TRY_ASSIGN(value, to_input(entry));
    made.entries.emplace_back(encoding::to_wire_utf8(entry.key), std::move(value));
  }
  for (const ContentNode& child : node.children) {
    if (is_text(node.type)) {
      SYNCLINE_TRY_ASSIGN(operation, to_operation(child));
      made.delta.push_back(std::move(operation));
      continue;
    }
    if (needs_delta(child))
      return Error(Code::kSchema,
                   std::string("a new ") + kind_name(node.type) + " cannot have text or formats");
    SYNCLINE_TRY_ASSIGN(element, to_input(child));
    made.values.push_back(std::move(element));
  }
  return Input(std::move(made));
}

}  // namespace

const char* kind_name(TypeKind kind) {
  const auto names = std::ranges::find(kKindNames, kind, &KindNames::kind);
  return names != kKindNames.end() ? names->name : "unknown";
}

std::optional<TypeKind> kind_named(std::string_view name) {
  for (const KindNames& names : kKindNames)
    if (name == names.name) return names.kind;
  return std::nullopt;
}

bool is_typed_form(const Value& json) {
  const Value* const type = json.find(kTypeMember);
  if (type == nullptr || !type->is_string()) return false;
  if (*type == "value") return json.members().size() == 2 && json.find("value") != nullptr;
  return std::ranges::any_of(kKindNames, [&](const KindNames& names) {
    return type->string() == names.name &&
           std::ranges::all_of(json.members(), [&](const Value::Member& member) {
             return names.has(member.first);
           });
  });
}

Value to_typed(const Element& element) {
  const Result<ContentNode> node = read_content(element);
  return node.ok() && !node->is(TypeKind::kUntyped) ? to_typed(*node) : Value::object();
}

Value to_typed(const ContentNode& node) {
  if (node.kind == ContentNode::Kind::kSubdoc)
    return Value::object({{kTypeMember, "doc"}, {"guid", node.text}, {"options", node.value}});
  if (node.kind != ContentNode::Kind::kType) {
    if (node.value.find(kTypeMember) == nullptr) return node.value;
    return Value::object({{kTypeMember, "value"}, {"value", node.value}});
  }
  const auto names = std::ranges::find(kKindNames, node.type, &KindNames::kind);
  SYNCLINE_CHECK(names != kKindNames.end(), "the typed form needs a type that has a kind");
  Value::Object typed{{kTypeMember, names->name}};
  if (has_name(node.type)) typed.emplace_back("name", node.text);
  Value::Object entries;
  for (const ContentNode& entry : node.entries) entries.emplace_back(entry.key, to_typed(entry));
  if (!entries.empty()) typed.emplace_back(names->entries, std::move(entries));
  if (is_text(node.type) || std::ranges::any_of(node.children, needs_delta)) {
    typed.emplace_back("delta", to_delta(node));
  } else if (!node.children.empty() || names->entries != std::string_view("entries")) {
    Value::Array elements;
    for (const ContentNode& child : node.children) elements.push_back(to_typed(child));
    typed.emplace_back(names->elements, std::move(elements));
  }
  return typed;
}

Value to_delta(const ContentNode& content) {
  Value::Array operations;
  for (const ContentNode& child : content.children) {
    Value::Object operation;
    operation.emplace_back("insert", insert_of(child));
    if (!child.formats.is_null()) operation.emplace_back("attributes", child.formats);
    operations.emplace_back(std::move(operation));
  }
  return operations;
}

Result<ContentNode> read_typed(const Value& typed, TypedOptions options) {
  return TypedReader(std::move(options)).read(typed);
}

Result<ContentNode> from_delta(const Value& json) {
  ContentNode content;
  SYNCLINE_TRY(TypedReader({}).read_delta(json, content, 0));
  return content;
}

Result<Input> from_typed(const Value& typed, TypedOptions options) {
  const Path path = options.path;
  const Result<ContentNode> node = read_typed(typed, std::move(options));
  Result<Input> input = node.ok() ? to_input(*node) : node.error();
  if (input.ok()) return input;
  const Error error = node.ok() ? invalid_at(path, input.error().message()) : input.error();
  return Error(error.code(), std::string(error.reason()),
               "invalid shared type: " + error.message());
}

}  // namespace syncline::content
